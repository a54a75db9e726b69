<?php
require __DIR__ . '/trial.php';
foreach (['Cache', 'Session', 'Config', 'Container'] as $part) {
    require_once "/usr/share/php/Illuminate/$part/autoload.php";
}

// Each request has a new application, and so a new connection.
function application($settings)
{
    $store = ['driver' => 'memcached', 'servers' => [['host' => '127.0.0.1', 'port' => 11211, 'weight' => 100]]];
    if ($settings !== 'defaults') {
        $store += ['options' => [\Memcached::OPT_POLL_TIMEOUT => 6000, \Memcached::OPT_RETRY_TIMEOUT => 0]];
    }
    gc_collect_cycles(); // closes the connection of the last request
    $app = new Illuminate\Container\Container();
    $app['config'] = new Illuminate\Config\Repository([
        'cache' => ['default' => 'memcached', 'stores' => ['memcached' => $store]],
        'session' => ['driver' => 'memcached', 'lifetime' => 120, 'cookie' => 'session'],
    ]);
    (new Illuminate\Cache\CacheServiceProvider($app))->register();
    return $app;
}

// The calls of the middleware StartSession, around a page that counts.
function visit($app, $cookie)
{
    $session = (new Illuminate\Session\SessionManager($app))->driver();
    $session->setId($cookie);
    $session->start();
    $visits = $session->increment('visits');
    $session->save();
    return "{$session->getId()} $visits";
}

serve(function ($command, $key, $value) use ($argv) {
    $app = application($argv[1]);
    return match ($command) {
        'set' => $app['cache']->forever($key, $value),
        'add' => $app['cache']->lock($key, 3600, $value)->get(),
        'incr' => $app['cache']->increment($key),
        'get' => $app['cache']->get($key),
        'visit' => visit($app, $key),
    };
});
