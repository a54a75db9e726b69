// Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY. Both give promises; get null for a miss.
const readline = require('readline');

exports.serve = async (set, get) => {
  process.on('uncaughtException', (error) => console.error(error));
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, key, value] = line.split(' ');
    let answer;
    try {
      if (command === 'set') {
        answer = (await set(key, value)) ? 'ok' : 'error not stored';
      } else {
        const found = await get(key);
        answer = found === null || found === undefined ? 'miss' : `value ${found}`;
      }
    } catch (error) {
      answer = `error ${error}`.replace(/\n/g, ' ');
    }
    process.stdout.write(`${answer}\n`);
  }
  process.exit(0);
};
