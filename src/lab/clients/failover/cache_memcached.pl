use strict;
use warnings;
use Cache::Memcached;
use trial;

my $cache;
if ($ARGV[0] eq 'defaults') {
    $cache = Cache::Memcached->new({ servers => ['127.0.0.1:11211'] });
} elsif ($ARGV[0] eq 'timeout') {
    $cache = Cache::Memcached->new({ servers => ['127.0.0.1:11211'], select_timeout => 6 });
} else {
    # page: begin
    $cache = Cache::Memcached->new({
        servers => ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'],
        connect_timeout => 1,
        select_timeout => 6,
    });
    # page: end
}
trial::serve($cache, sub { $cache->forget_dead_hosts if $ARGV[0] eq 'timeout' });
