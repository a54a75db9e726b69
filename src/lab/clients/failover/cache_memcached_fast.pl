use strict;
use warnings;
use trial;

my $cache;
if ($ARGV[0] eq 'defaults') {
    require Cache::Memcached::Fast;
    $cache = Cache::Memcached::Fast->new({ servers => ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'] });
} else {
    # page: begin
    use Cache::Memcached::Fast;
    $cache = Cache::Memcached::Fast->new({
        servers => ['127.0.0.1:11211'],    # HAProxy: the client has no failover
        io_timeout => 6,
    });
    # page: end
}
trial::serve($cache);
