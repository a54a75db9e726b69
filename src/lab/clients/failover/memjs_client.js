const { serve } = require('./trial.js');
const memjs = require('memjs');

function client(settings) {
  if (settings === 'defaults') {
    return { cache: memjs.Client.create('127.0.0.1:11211', {}), limited: (command) => command };
  }
  // page: begin
  const cache = memjs.Client.create('127.0.0.1:11211', { failover: false, retries: 1, conntimeout: 1, timeout: 6 }); // HAProxy
  // a command that was in flight when its node died would wait forever
  const limited = (command) =>
    Promise.race([command, new Promise((_, fail) => setTimeout(fail, 6000, new Error('no answer')).unref())]);
  // page: end
  return { cache, limited };
}

console.log = console.error; // its logger
const { cache, limited } = client(process.argv[2]);
serve({
  set: (key, value) => limited(cache.set(key, value, {})),
  add: (key, value) => limited(cache.add(key, value, {})),
  incr: async (key) => (await limited(cache.increment(key, 1, {}))).success,
  get: async (key) => (await limited(cache.get(key))).value,
});
