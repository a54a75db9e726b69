// Executes the commands of users.py with a client library. Each function returns a promise; get gives null for a miss.
const readline = require('readline');

exports.serve = async ({ get, ...writes }) => {
  process.on('uncaughtException', (error) => console.error(error));
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, key, value] = line.split(' ');
    let answer;
    try {
      if (command !== 'get') {
        answer = (await writes[command](key, value)) ? 'ok' : 'refused';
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
