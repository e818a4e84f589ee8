/** Gives each field of the table to each kind of entry on each surface. It must be written, or the user must be told. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { EntryType } from '../../../../core/model/entry/entry-types';
import { INPUT_FIELDS, type InputRow, isListField } from '../../../../core/model/fields/field-table';
import { type AgentClient, startAgent } from '../../../support/agent-client';
import { git } from '../../../support/git';
import { hasGit, removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { type Folder, openFolder } from '../../../support/team';
import { scriptEditor } from '../../../support/text-editor';

interface Place {
  readonly type: EntryType;
  readonly body: string;
  readonly isAdr?: true;
}

const SECTIONS = '## Context\n\nJobs overlap.\n\n## Decision\n\nWe use a queue.\n';
const PLACES: Readonly<Record<string, Place>> = {
  'a decision': { type: 'decision', body: 'Jobs overlap.' },
  'a learning': { type: 'learning', body: 'Jobs overlap.' },
  'a convention': { type: 'convention', body: 'Jobs overlap.' },
  'a task': { type: 'task', body: 'Jobs overlap.' },
  'an ADR from a template': { type: 'decision', body: 'Jobs overlap.', isAdr: true },
  'an ADR from a document': { type: 'decision', body: `# Working title\n\n${SECTIONS}`, isAdr: true },
};

interface Outcome {
  /** Undefined if the entry was rejected. */
  readonly file: string | undefined;
  readonly messages: string;
}

describe('every field of a new entry (needs Git)', () => {
  let shop: Folder;
  let agent: AgentClient;
  let count = 0;

  function write(name: string, text: string): string {
    fs.mkdirSync(path.dirname(path.join(shop.cwd, name)), { recursive: true });
    fs.writeFileSync(path.join(shop.cwd, name), text);
    return name;
  }

  async function addInTerminal({ type, isAdr }: Place, ...args: string[]): Promise<Outcome> {
    const placeOptions = type === 'decision' ? [isAdr ? '--adr' : '--no-adr'] : [];
    const { code, stdout, stderr } = await shop.run('add', type, ...args, ...placeOptions, '--json');
    return { file: code === 0 ? (JSON.parse(stdout) as { file: string }).file : undefined, messages: stderr };
  }

  async function addAsAgent({ type, body, isAdr }: Place, args: object): Promise<Outcome> {
    const { text } = await agent.attempt('add_team_entry', { type, body, adr: isAdr ?? false, ...args });
    return { file: /^Written to (.*?):\d+ as /.exec(text)?.[1], messages: text };
  }

  const toJson = (field: InputRow, value: string): object => ({
    [field.name]: isListField(field) ? [value] : value,
  });

  const SURFACES: Readonly<
    Record<string, (place: Place, title: string, field: InputRow, value: string) => Promise<Outcome>>
  > = {
    options(place, title, field, value) {
      const option = field.input === 'custom' ? field.option.replace(/ .*/, '') : `--${field.name}`;
      return addInTerminal(place, title, '--file', write('input.txt', place.body), option, value);
    },
    JSON(place, title, field, value) {
      const text = JSON.stringify({ title, body: place.body, ...toJson(field, value) });
      return addInTerminal(place, '--json-file', write('input.json', text));
    },
    MCP: (place, title, field, value) => addAsAgent(place, { title, ...toJson(field, value) }),
  };

  before(async function () {
    if (!hasGit) this.skip();
    const home = tempDir();
    shop = openFolder(path.join(home, 'shop'), userEnv(home));
    git(shop, 'init', '-q');
    await shop.print('init');
    agent = await startAgent({ dir: shop.cwd, env: shop.env });
  });
  beforeEach(() => {
    fs.rmSync(path.join(shop.cwd, 'docs'), { recursive: true, force: true });
    write('docs/adr/0001-utc.md', `# 1. Store times in UTC\n\n## Status\n\nAccepted\n\n${SECTIONS}`);
  });
  after(async () => {
    if (hasGit) await agent.close();
    removeTempDirs();
  });

  for (const [placeName, place] of Object.entries(PLACES))
    for (const [surfaceName, add] of Object.entries(SURFACES))
      it(`is written to ${placeName} from ${surfaceName}, or else reported`, async () => {
        for (const field of INPUT_FIELDS) {
          const value = `value${++count}x`;
          if (field.name === 'about') write(value, '');
          if (field.name === 'replaces')
            await shop.print('add', 'decision', `Old ${value}`, '-m', 'It was so.', '--id', value);

          const { file, messages } = await add(place, `Entry ${count}`, field, value);
          const isWritten = file !== undefined && fs.readFileSync(file, 'utf8').includes(value);
          const isReported = new RegExp(`["-]${field.name}["']`).test(messages);
          const isExpected = place.type in field.types && !(place.isAdr && field.adr === 'none');
          if (isExpected) assert.ok(isWritten && !isReported, `${field.name} wasn't written: ${messages}`);
          else assert.notEqual(isWritten, isReported, `${field.name}: ${messages}`);
        }
      });

  it('warns about an option that is given twice', async () => {
    const { stderr } = await shop.run('add', 'learning', 'Pools leak', '--lesson', 'Close it.', '--lesson', 'Ask.');
    assert.match(stderr, /--lesson was given more than once/);
  });

  it('is repeated in the command that continues a draft (needs a POSIX shell)', async () => {
    const env = { ...shop.env, ...scriptEditor(`printf '# TBD\\n' > "$1"`), TMPDIR: tempDir() };
    const { stderr } = await openFolder(shop.cwd, env).run(
      'add',
      'task',
      '--edit',
      '--section',
      'Ops',
      '--question',
      'Who',
    );
    assert.match(stderr, /To continue: ctx add task --edit --file \S+ --section Ops --question Who$/m);
  });

  describe('a title beside a whole document', () => {
    const TITLE = 'Run jobs: [all] from a queue';
    const HEADING = String.raw`# 2. Run jobs: \[all\] from a queue`;
    const adr = { type: 'decision', body: '', isAdr: true } as const;
    const read = ({ file = '' }: Outcome): string => fs.readFileSync(file, 'utf8');

    for (const [name, head, expected] of [
      ['heading', '# Working title', HEADING],
      ['numbered heading', '# ADR-9: Working title', HEADING],
      ['front matter', '---\ntitle: Working title\n---', `title: "${TITLE}"`],
      ['front matter and heading', '---\ntitle: Working title\n---\n\n# Working title', HEADING],
    ] as const)
      for (const surface of ['--file', 'MCP'])
        it(`replaces the one in its ${name}, from ${surface}`, async () => {
          const body = `${head}\n\n${SECTIONS}`;
          const outcome = await (surface === 'MCP'
            ? addAsAgent({ ...adr, body }, { title: TITLE })
            : addInTerminal(adr, TITLE, '--file', write('input.txt', body.replaceAll('\n', '\r\n'))));
          assert.ok(read(outcome).includes(expected), read(outcome));
          assert.doesNotMatch(read(outcome), /Working/);
          assert.ok(read(outcome).endsWith(SECTIONS));
          assert.match(outcome.messages, /replaced the document's own, ".*Working title"/);
        });

    it('changes nothing if the document has that title, or if ctx made it from the name of the file', async () => {
      const same = await addInTerminal(
        adr,
        'Use a queue',
        '--file',
        write('input.txt', `# 9. Use a queue\n\n${SECTIONS}`),
      );
      assert.equal(read(same), `# 2. Use a queue\n\n${SECTIONS}`);
      assert.doesNotMatch(same.messages, /title/);
      const note = await addInTerminal(
        adr,
        '--file',
        write('Job queues.md', '# Why not cron\n\nSlow.\n\n# How\n\nSo.\n'),
      );
      assert.match(read(note), /Why not cron/);
    });
  });
});
