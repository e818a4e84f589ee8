import assert from 'node:assert/strict';
import { Option } from 'commander';
import { collectValues, createProgram } from '../../../../../core/machine/command-line/program';

function parse(line: string) {
  const args = ['add', ...line.split(' ')];
  let stderr = '';
  const program = createProgram('ctx', '', { stdout: () => undefined, stderr: (text) => (stderr += text) }, args);
  const command = program
    .command('add')
    .option('-t, --token <text>')
    .option('--limit <count>', '', Number)
    .option('--branch [name]')
    .addOption(new Option('--format <name>').choices(['text', 'json']))
    .option('-m <text>', '', collectValues)
    .option('--client <names...>')
    .option('--yes');
  program.parse(args, { from: 'user' });
  return { options: command.opts(), stderr };
}

describe('a repeated option', () => {
  for (const [line, options, warned] of [
    ['--token hush1 -t hush2 --token=hush3', { token: 'hush3' }, ['--token']],
    ['--limit 1 --format text --limit 2 --format json', { limit: 2, format: 'json' }, ['--limit', '--format']],
    ['--branch hush --branch', { branch: true }, ['--branch']],
    ['--token same --token same', { token: 'same' }, []],
    ['-m a -m b --client a --client b --yes --yes', { m: ['a', 'b'], client: ['a', 'b'], yes: true }, []],
  ] as const)
    it(`warns once for each option that drops a value, without showing the value: ${line}`, () => {
      const result = parse(line);
      assert.deepEqual(result.options, options);
      assert.deepEqual(result.stderr.match(/(?<=^ctx: warning: )\S+/gm) ?? [], warned);
      assert.doesNotMatch(result.stderr, /hush/);
    });
});
