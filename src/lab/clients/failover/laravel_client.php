<?php
require __DIR__ . '/trial.php';
require '/usr/share/php/Illuminate/Cache/autoload.php';

function store($settings)
{
    if ($settings === 'defaults') {
        return [
            'driver' => 'memcached',
            'servers' => [
                ['host' => '10.0.0.1', 'port' => 11211, 'weight' => 100],
                ['host' => '10.0.0.2', 'port' => 11211, 'weight' => 100],
                ['host' => '10.0.0.3', 'port' => 11211, 'weight' => 100],
            ],
        ];
    }
    return [
        'driver' => 'memcached',
        'servers' => [['host' => '127.0.0.1', 'port' => 11211, 'weight' => 100]],
        'options' => [Memcached::OPT_POLL_TIMEOUT => 6000],
    ];
}

function cache($settings)
{
    $config = store($settings);
    // as Illuminate\Cache\CacheManager does it for each request
    $memcached = (new Illuminate\Cache\MemcachedConnector())->connect(
        $config['servers'],
        $config['persistent_id'] ?? null,
        $config['options'] ?? [],
        array_filter($config['sasl'] ?? [])
    );
    return new Illuminate\Cache\Repository(new Illuminate\Cache\MemcachedStore($memcached, ''));
}

serve(fn($command, $key, $value) => match ($command) {
    'set' => cache($argv[1])->forever($key, $value),
    'add' => cache($argv[1])->lock($key, 3600, $value)->get(),
    'incr' => cache($argv[1])->increment($key),
    'get' => cache($argv[1])->get($key),
});
