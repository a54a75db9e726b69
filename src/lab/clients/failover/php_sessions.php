<?php
// Sessions as php.ini has them: each line "incr NAME" is a request that counts one up in this session.
foreach (['use_cookies' => 0, 'use_only_cookies' => 0, 'cache_limiter' => '', 'use_strict_mode' => 0] as $name => $value) {
    ini_set("session.$name", $value);
}

while (($line = fgets(STDIN)) !== false) {
    session_id(explode(' ', trim($line))[1]);
    error_clear_last();
    $answer = null;
    if (@session_start()) {
        $_SESSION['count'] = sprintf('v%06d', (int) substr($_SESSION['count'] ?? 'v0', 1) + 1);
        if (@session_write_close() && error_get_last() === null) {
            $answer = 'ok';
        }
    }
    fwrite(STDOUT, ($answer ?? 'error ' . str_replace("\n", ' ', error_get_last()['message'] ?? 'not stored')) . "\n");
}
