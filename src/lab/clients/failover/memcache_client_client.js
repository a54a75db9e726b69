const { serve } = require('./trial.js');
const { MemcacheClient } = require('memcache-client');

function client(settings) {
  if (settings === 'defaults') {
    return new MemcacheClient({ server: '127.0.0.1:11211' });
  }
  if (settings === 'timeout') {
    return new MemcacheClient({ server: '127.0.0.1:11211', cmdTimeout: 6000 });
  }
  // page: begin
  const servers = ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'].map((server) => ({ server, maxConnections: 2 }));
  const cache = new MemcacheClient({
    server: { servers, config: { failedServerOutTime: 10000 } },
    connectTimeout: 1000,
    cmdTimeout: 6000,
  }); // give each write a lifetime (0: forever), or its value expires after a minute
  // page: end
  return cache;
}

const cache = client(process.argv[2]);
const refusal = (error) => (error.message === 'NOT_STORED' ? false : Promise.reject(error));
serve({
  set: (key, value) => cache.set(key, value, { lifetime: 0 }),
  add: (key, value) => cache.add(key, value, { lifetime: 0 }).catch(refusal),
  incr: (key) => cache.incr(key, 1),
  get: async (key) => (await cache.get(key))?.value,
});
