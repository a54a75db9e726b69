const { serve } = require('./trial.js');
const memjs = require('memjs');

function client(settings) {
  if (settings === 'defaults') {
    return memjs.Client.create('10.0.0.1:11211,10.0.0.2:11211,10.0.0.3:11211');
  }
  // page: begin
  const cache = memjs.Client.create('10.0.0.1:11211,10.0.0.2:11211,10.0.0.3:11211', {
    failover: true,
    failoverTime: 30,
    retries: 1, // a node that fails is left out at once
    conntimeout: 1,
    timeout: 6,
  });
  // a command that was in flight when its node died would wait forever
  const limited = (command) =>
    Promise.race([command, new Promise((_, fail) => setTimeout(fail, 6000, new Error('no answer')).unref())]);
  // page: end
  return { set: (...words) => limited(cache.set(...words)), get: (key) => limited(cache.get(key)) };
}

console.log = console.error; // its logger
const cache = client(process.argv[2]);
serve((key, value) => cache.set(key, value, {}), async (key) => (await cache.get(key)).value);
