const { serve } = require('./trial.js');
const { promisify } = require('util');
const Memcached = require('memcached');

function client(settings) {
  if (settings === 'defaults') {
    return { cache: new Memcached('127.0.0.1:11211', {}), limited: (command) => command };
  }
  // page: begin
  // HAProxy: with several addresses, a node that died once is never used again
  const cache = new Memcached('127.0.0.1:11211', { timeout: 6000, retries: 0, failures: 1000000, retry: 100 });
  // wrap each command in limited(), as for memjs
  // page: end
  const limited = (command) =>
    Promise.race([command, new Promise((_, fail) => setTimeout(fail, 6000, new Error('no answer')).unref())]);
  return { cache, limited };
}

const { cache, limited } = client(process.argv[2]);
// after SERVER_ERROR, the library gives false and no error
const checked = (result) => (result === false ? Promise.reject(new Error('server error')) : result);
const call = (command, ...words) => limited(promisify(cache[command]).apply(cache, words)).then(checked);
const refusal = (error) => (error.notStored ? false : Promise.reject(error));
serve({
  set: (key, value) => call('set', key, value, 0),
  add: (key, value) => call('add', key, value, 0).catch(refusal),
  incr: (key) => call('incr', key, 1),
  get: (key) => call('get', key),
});
