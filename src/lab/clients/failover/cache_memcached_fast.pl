use strict;
use warnings;
use Cache::Memcached::Fast;
use trial;

my $cache;
if ($ARGV[0] eq 'defaults') {
    $cache = Cache::Memcached::Fast->new({ servers => ['127.0.0.1:11211'] });
} else {
    $cache = Cache::Memcached::Fast->new({ servers => ['127.0.0.1:11211'], io_timeout => 6 });
}
trial::serve($cache);
