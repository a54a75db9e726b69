<?php
// A site that caches pages with Laravel, and keeps sessions, locks and limits in a second store of the same cluster. See run.py.
foreach (['Cache', 'Session', 'Config', 'Container'] as $part) {
    require_once "/usr/share/php/Illuminate/$part/autoload.php";
}

$memcached = [
    'driver' => 'memcached',
    'servers' => [['host' => $argv[1], 'port' => 11211, 'weight' => 100]],
    'options' => [Memcached::OPT_POLL_TIMEOUT => 6000],
];
// Up to release 10, Laravel appends the colon.
$colon = (new Illuminate\Cache\MemcachedStore(null, 'a'))->getPrefix() === 'a' ? ':' : '';
$app = new Illuminate\Container\Container();
$app['config'] = new Illuminate\Config\Repository([
    'cache' => [
        'default' => 'memcached',
        'limiter' => 'kept',
        'stores' => ['memcached' => $memcached + ['prefix' => "pages$colon"], 'kept' => $memcached + ['prefix' => "kept$colon"]],
    ],
    'session' => ['driver' => 'memcached', 'store' => 'kept', 'lifetime' => 120, 'cookie' => 'session'],
]);
(new Illuminate\Cache\CacheServiceProvider($app))->register();
$limiter = $app->make(Illuminate\Cache\RateLimiter::class);
$ids = [];

function page($cache, $number, $size)
{
    $text = $cache->get("page$number");
    if ($text !== null) {
        return str_starts_with($text, "$number ") ? 'hit' : 'error wrong text';
    }
    return $cache->put("page$number", "$number " . random_bytes($size), 3600) ? 'miss' : 'error not saved';
}

function session_of($app, $id)
{
    $session = (new Illuminate\Session\SessionManager($app))->driver();
    $session->setId($id);
    $session->start();
    return $session;
}

function log_in($app, $name)
{
    $session = session_of($app, null);
    $session->put('user', $name);
    $session->save();
    return $session->getId();
}

while (($line = fgets(STDIN)) !== false) {
    [$command, $name, $size] = explode(' ', trim($line) . ' 0 0');
    $lock = $app['cache']->store('kept')->lock($name, 3600);
    $answer = match ($command) {
        'page' => page($app['cache']->store(), (int) $name, (int) $size),
        'clear' => $app['cache']->store()->flush() ? 'cleared' : 'error not cleared',
        'keep' => ($ids[$name] = log_in($app, $name)) && $lock->get() && $limiter->hit("login-$name", 3600) === 1
            ? 'kept' : 'error not kept',
        'check' => session_of($app, $ids[$name])->get('user') === $name && !$lock->get() && $limiter->attempts("login-$name") == 1
            ? 'kept' : 'lost',
    };
    fwrite(STDOUT, "$answer\n");
}
