<?php
// Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY. Each line is a request of its own, as a web
// server would have it. $put gives true if the value is stored, $get a string, null for a miss, false for an error.
function serve(callable $put, callable $get, callable $error)
{
    while (($line = fgets(STDIN)) !== false) {
        $words = explode(' ', trim($line));
        if ($words[0] === 'set') {
            $answer = $put($words[1], $words[2]) ? 'ok' : 'error ' . $error();
        } else {
            $found = $get($words[1]);
            $answer = $found === null ? 'miss' : ($found === false ? 'error ' . $error() : "value $found");
        }
        fwrite(STDOUT, str_replace("\n", ' ', $answer) . "\n");
    }
}
