use strict;
use warnings;
use trial;

my $cache;
if ($ARGV[0] eq 'defaults') {
    require Cache::Memcached;
    $cache = Cache::Memcached->new({ servers => ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'] });
} else {
    # page: begin
    use Cache::Memcached;
    $cache = Cache::Memcached->new({
        servers => ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'],
        no_rehash => 0,    # other nodes take over from one that fails
        connect_timeout => 1,
        select_timeout => 6,
    });
    # page: end
}
trial::serve($cache);
