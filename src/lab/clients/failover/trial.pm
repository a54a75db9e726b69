# Executes the commands of users.py with a client library.
package trial;
use strict;
use warnings;

sub serve {
    my ($cache, $before_request) = @_;
    $| = 1;
    while (my $line = <STDIN>) {
        my ($command, $key, $value) = split ' ', $line;
        $before_request->() if $before_request;
        if ($command ne 'get') {
            my $result = $cache->$command($key, $value || 1);
            print $result ? "ok\n" : defined $result ? "refused\n" : "error\n";
        } else {
            my $found = $cache->get($key);
            print defined $found ? "value $found\n" : "miss\n";    # it has the same answer for an error
        }
    }
}
1;
