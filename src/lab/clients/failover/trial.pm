# Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY.
package trial;
use strict;
use warnings;

sub serve {
    my ($cache) = @_;
    $| = 1;
    while (my $line = <STDIN>) {
        my ($command, $key, $value) = split ' ', $line;
        if ($command eq 'set') {
            print $cache->set($key, $value) ? "ok\n" : "error not stored\n";
        } else {
            my $found = $cache->get($key);
            print defined $found ? "value $found\n" : "miss\n";    # it has the same answer for an error
        }
    }
}
1;
