const { serve } = require('./trial.js');
const { promisify } = require('util');
const Memcached = require('memcached');

function promises(cache) {
  return { set: promisify(cache.set.bind(cache)), get: promisify(cache.get.bind(cache)) };
}

function client(settings) {
  if (settings === 'defaults') {
    return promises(new Memcached(['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211']));
  }
  // page: begin
  // HAProxy: with several addresses, a node that died once is never used again
  const cache = new Memcached('127.0.0.1:11211', { timeout: 6000, retries: 0, failures: 1000000, retry: 100 });
  // a command that was in flight when its node died would wait forever
  const limited = (command) =>
    Promise.race([command, new Promise((_, fail) => setTimeout(fail, 6000, new Error('no answer')).unref())]);
  // page: end
  const { set, get } = promises(cache);
  return { set: (...words) => limited(set(...words)), get: (key) => limited(get(key)) };
}

const cache = client(process.argv[2]);
serve((key, value) => cache.set(key, value, 0), cache.get);
