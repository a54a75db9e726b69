<?php
// A site that caches pages with Laravel, and keeps sessions, locks and limits in a second store of the same cluster. See run.py.
foreach (['Cache', 'Session', 'Config', 'Container'] as $part) {
    require_once "/usr/share/php/Illuminate/$part/autoload.php";
}

$app = Illuminate\Container\Container::getInstance();
$app['config'] = new Illuminate\Config\Repository(['session' => ['lifetime' => 120, 'cookie' => 'session']]);
Illuminate\Support\Facades\Facade::setFacadeApplication($app);
class_alias(Illuminate\Support\Facades\Cache::class, 'Cache');
if (!function_exists('config')) { // only the whole framework has this function
    function config($values)
    {
        $GLOBALS['app']['config']->set($values);
    }
}
$recipe = file_get_contents('laravel_recipe.php');
// Up to release 10, Laravel appends the colons, and the manual says to leave them out.
eval((new Illuminate\Cache\MemcachedStore(null, 'a'))->getPrefix() === 'a' ? $recipe : str_replace(":']", "']", $recipe));
(new Illuminate\Cache\CacheServiceProvider($app))->register();
$limiter = $app->make(Illuminate\Cache\RateLimiter::class);
$ids = [];
require 'Transaction.php';
eval(file_get_contents('laravel_transaction.php'));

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

$transact = function ($name) use ($key, $wholeKey, $deleteBoth) {
    $cache = Cache::store('kept');
    [$a, $b] = [$key("a:$name"), $key("b:$name")];
    $cache->putMany([$a => 100, $b => 100], 3600);
    try {
        (new Ringleader\Transaction($cache->getMemcached()))->decr($wholeKey($a), 60)->incr($wholeKey($b), 60)->commit();
    } catch (InvalidArgumentException) {
        return 'refused';
    }
    $hasMoved = $cache->get($a) === 40 && $cache->get($b) === 160;
    return $hasMoved && $deleteBoth($a, $b) && !$cache->has($a) && !$cache->has($b) ? 'changed' : 'missed';
};

while (($line = fgets(STDIN)) !== false) {
    [$command, $name, $size] = explode(' ', trim($line) . ' 0 0');
    $answer = match ($command) {
        'page' => page($app['cache']->store(), (int) $name, (int) $size),
        'clear' => $app['cache']->store()->flush() ? 'cleared' : 'error not cleared',
        'attempt' => $mayLogIn(urldecode($name)) ? 'passed' : 'denied',
        'lock' => $lock(urldecode($name))->get() ? 'passed' : 'denied',
        'transact' => $transact(urldecode($name)),
        'keep' => ($ids[$name] = log_in($app, $name)) && $lock($name)->get() && $limiter->hit("login-$name", 3600) === 1
            && Cache::lock("usual-$name", 3600)->get() ? 'kept' : 'error not kept',
        'check' => session_of($app, $ids[$name])->get('user') === $name && !$lock($name)->get() && $limiter->attempts("login-$name") == 1
            && !Cache::lock("usual-$name", 3600)->get() ? 'kept' : 'lost',
    };
    fwrite(STDOUT, "$answer\n");
}
