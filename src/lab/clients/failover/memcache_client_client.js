const { serve } = require('./trial.js');
const { MemcacheClient } = require('memcache-client');

function client(settings) {
  if (settings === 'defaults') {
    const servers = ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'].map((server) => ({ server, maxConnections: 2 }));
    return new MemcacheClient({ server: { servers } });
  }
  // page: begin
  const servers = ['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'].map((server) => ({ server, maxConnections: 2 }));
  const cache = new MemcacheClient({
    server: { servers, config: { failedServerOutTime: 30000 } },
    connectTimeout: 1000,
    cmdTimeout: 6000,
  });
  // without a lifetime, a value expires after a minute
  const set = (key, value, lifetime = 0) => cache.set(key, value, { lifetime });
  // page: end
  return { set, get: (key) => cache.get(key) };
}

const cache = client(process.argv[2]);
serve((key, value) => cache.set(key, value), async (key) => (await cache.get(key))?.value);
