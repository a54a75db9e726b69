const { serve } = require('./trial.js');
const { Memcache } = require('memcache');

const options = process.argv[2] === 'defaults' ? {} : { timeout: 6000 };
const cache = new Memcache({ nodes: ['127.0.0.1:11211'], ...options });
serve({
  set: (key, value) => cache.set(key, value),
  add: (key, value) => cache.add(key, value),
  incr: (key) => cache.incr(key, 1),
  get: (key) => cache.get(key),
});
