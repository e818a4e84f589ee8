/** Sends generated Markdown through each way of writing, reads it in another project, and deletes it again. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { type AgentClient, startAgent } from '../../../support/agent-client';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { runCommand } from '../../../support/run-command';
import { scaled } from '../../../support/scale';
import { scriptEditor } from '../../../support/text-editor';
import { json, output } from '../../../support/two-clones';

const DEFINITION = '[time]: https://example.org/time';
const NEIGHBOR = '## [2025-03-02-100000] Use UTC\n\nSee the [standard][time].';
const BELOW_ENTRIES = `\n\n---\n\n<!-- ## [2025-01-01] Close the office\n\n<!-- ctx:id=office -->\n\nNot announced. -->\n\n---\n\nAsk the platform team.\n\n${DEFINITION}\n`;
const FILE = `# Decisions\n\n${NEIGHBOR}${BELOW_ENTRIES}`;
const BELOW_ITEMS = `Use the [standard][time]\n\n<!-- - Close the office -->\n\nAsk the platform team.\n\n${DEFINITION}\n`;
const OTHER_FILES = [
  ['learning', 'LEARNINGS.md', FILE],
  ['convention', 'CONVENTIONS.md', `# Conventions\n\n## General\n\n- ${BELOW_ITEMS}`],
  ['task', 'TASKS.md', `# Tasks\n\n### General\n\n- [ ] ${BELOW_ITEMS}`],
] as const;

/** Each block gets its own number in place of `@`, so that every line of a body can be told from the others. */
const BLOCKS = [
  'Sentence @ is plain.',
  '### Option @',
  '**Pros**: fast @',
  '**Cons**: none\n**Pros**: cheap @',
  '**Context**: reason @',
  '**Consequences**:\n\n**Good**: simple @',
  '**Rationale:**\n- first @\n  - nested @',
  '| Name | Cost @ |\n|---|---|\n| a \\| b | @',
  '```md\n## [2020-01-01] Code @\n\n---\n**Context**:\n[time]: /code\n```',
  '    indented @',
  '<!-- note @ -->',
  '<!--\nlong note @\n-->',
  'See [the spec @][spec@].\n\n[spec@]: ../docs/@.md "Title"',
  '[unused@]: https://example.org/@',
  'Noted @[^@].\n\n[^@]: Footnote @.',
  'It follows the [standard @][time].',
  '---\n\nBelow rule @.',
  '> Quote @',
];

async function generateBodies(seed: number): Promise<string[]> {
  const body = fc.array(fc.constantFrom(...BLOCKS), { minLength: 2, maxLength: 9 });
  const samples = await fc.sample(body, { seed, numRuns: scaled(4, 60) });
  return samples.map((blocks) =>
    ['It matters.', ...blocks.map((block, index) => block.replaceAll('@', String(index)))].join('\n\n'),
  );
}

const listLines = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '');
const listSharedLines = (body: string): string[] => listLines(body.replaceAll(/<!--\s(?:long )?note \d\s-->/g, ''));

describe('written text (needs a POSIX shell)', () => {
  let hub: HubProcess;
  let agent: AgentClient;
  let [author, reader] = [] as CliProject[] as [CliProject, CliProject];

  function writeTempFile(text: string): string {
    const file = path.join(tempDir(), 'text.md');
    fs.writeFileSync(file, text);
    return file;
  }
  const runWithEditor = (script: string, ...args: string[]): Promise<Finished> =>
    runCommand(args, { cwd: author.dir, env: { ...author.env, ...scriptEditor(script) } });
  const addWithEditor = (text: string, type = 'decision'): Promise<Finished> =>
    runWithEditor(`cp '${writeTempFile(text)}' "$1"`, 'add', type, '--edit', '--share');

  async function readShared(title: string): Promise<{ readonly id?: string; readonly content?: string }> {
    await output(reader, 'sync');
    type Listing = { entries: { id: string; title: string; content: string }[] };
    return (await json<Listing>(reader, 'list', '--hub')).entries.find((entry) => entry.title === title) ?? {};
  }

  type Write = (title: string, body: string, type: string) => Promise<unknown>;
  const WAYS_FOR_ANY_TYPE: Readonly<Record<string, Write>> = {
    '--edit': async (title, body, type) => {
      const placeholder = type === 'decision' ? '\n\n**Consequence**: ' : '';
      succeeded(await addWithEditor(`# ${title}\n\n${body}${placeholder}\n`, type));
    },
    '--file with CRLF': (title, body, type) => {
      const file = writeTempFile(`${title}\n\n${body}\n`.replaceAll('\n', '\r\n'));
      return output(author, 'add', type, '--file', file, '--share');
    },
    '-m': (title, body, type) => output(author, 'add', type, title, '-m', body, '--share'),
    MCP: (title, body, type) => agent.call('add_team_entry', { type, title, body, share: true }),
  };
  const WAYS: Readonly<Record<string, Write>> = {
    ...WAYS_FOR_ANY_TYPE,
    'a theme import': (title, body) => {
      const file = `.context/decisions/${title.replaceAll(/\W/g, '')}.md`;
      writeFiles(author, { [file]: `# Theme\n\n## [2025-02-02-100000] ${title}\n\n${body}${BELOW_ENTRIES}` });
      return output(author, 'import', file, '--share');
    },
    'ctx edit': async (title, body) => {
      const { id } = await json<{ id: string }>(author, 'add', 'decision', title, '-m', 'For now.');
      const script = `head -n 2 "$1" | cat - '${writeTempFile(body)}' > "$1.new" && mv "$1.new" "$1"`;
      succeeded(await runWithEditor(script, 'edit', id, '--share'));
    },
    'typing in the file': (title, body) => {
      const entry = `\n\n---\n\n## [2025-02-02-100000] ${title}\n\n${body}`;
      fs.writeFileSync(author.file('DECISIONS.md'), `# Decisions\n\n${NEIGHBOR}${entry}${BELOW_ENTRIES}`);
      return output(author, 'share', '--type', 'decision');
    },
  };

  before(async function () {
    if (process.platform === 'win32') this.skip();
    hub = await startHub();
    author = await newProject('billing');
    reader = await newProject('shop');
    for (const project of [author, reader]) await connect(project, hub);
    agent = await startAgent(author);
  });
  beforeEach(() => fs.writeFileSync(author.file('DECISIONS.md'), FILE));
  after(async () => {
    if (process.platform !== 'win32') await Promise.all([agent.close(), hub.stop()]);
    removeTempDirs();
  });

  for (const [seed, [way, write]] of Object.entries(WAYS).entries()) {
    it(`arrives in order and alone through ${way}, and deleting it leaves the rest`, async () => {
      for (const [index, body] of (await generateBodies(seed)).entries()) {
        const title = `Pick queue ${seed}-${index}`;
        await write(title, body, 'decision');
        const { id = '', content = '' } = await readShared(title);
        const status = way === '-m' || way === 'MCP' ? ['**Status**: Accepted'] : [];
        const definitions = body.includes('][time]') ? [DEFINITION] : [];
        assert.deepEqual(listLines(content), [title, ...listSharedLines(body), ...status, ...definitions]);
        await output(author, 'delete', id, '--yes');
        assert.equal(author.read('DECISIONS.md'), FILE, body);
      }
    });
  }

  for (const [seed, [type, name, file]] of OTHER_FILES.entries()) {
    it(`arrives in order and alone in a ${type}, and deleting it leaves the rest`, async () => {
      fs.writeFileSync(author.file(name), file);
      const ways = Object.values(WAYS_FOR_ANY_TYPE);
      for (const [index, body] of (await generateBodies(100 + seed)).entries()) {
        const title = `Drain queue ${seed}-${index}`;
        await ways[index % ways.length]?.(title, body, type);
        const { id = '', content = '' } = await readShared(title);
        const definitions = body.includes('][time]') ? [DEFINITION] : [];
        assert.deepEqual(listLines(content), [title, ...listSharedLines(body), ...definitions]);
        await output(author, 'delete', id, '--yes');
        assert.equal(author.read(name), file, body);
      }
    });
  }

  it('keeps the sections of a document in the entry, however it is written', async () => {
    const ways: Readonly<Record<string, Write | undefined>> = {
      ...WAYS_FOR_ANY_TYPE,
      'ctx edit': WAYS['ctx edit'],
      'a field': (title, body) => output(author, 'add', 'decision', title, '--context', body, '--share'),
      JSON: (title, body) =>
        output(author, 'add', 'decision', '--json-file', writeTempFile(JSON.stringify({ title, body })), '--share'),
      'a title and a file': (title, body) =>
        output(author, 'add', 'decision', title, '--file', writeTempFile(body), '--share'),
    };
    const code = '```sh\n## drain first\n```';
    for (const [way, write] of Object.entries(ways)) {
      await write?.(`Sections through ${way}`, `It matters.\n\n## Rollout\n\n${code}`, 'decision');
      const { content = '' } = await readShared(`Sections through ${way}`);
      assert.ok(content.includes(`It matters.\n\n### Rollout\n\n${code}`), `${way}: ${content}`);
    }
  });

  it('takes an entry as it is in its file from a script that serves as the editor', async () => {
    await output(author, 'add', 'decision', 'Scripted', '-m', 'For now.', '--id', 'scripted');
    const entry = '## [2025-04-01] Rewritten\n\n<!-- ctx:id=scripted -->\n\nFor good.';
    const edit = async (): Promise<string> =>
      succeeded(await runWithEditor(`cp '${writeTempFile(entry)}' "$1"`, 'edit', 'scripted')).stdout;
    assert.match(await edit(), /Saved decision/);
    assert.equal(author.read('DECISIONS.md'), FILE.replace(NEIGHBOR, `${entry}\n\n---\n\n${NEIGHBOR}`));
    assert.match(await edit(), /Nothing was changed/);
  });

  it('refuses text that would not arrive whole, names the cause, and keeps the draft', async () => {
    for (const [text, cause] of [
      ['## [2025-01-01] Other\n\n<!-- ctx:id=other -->', /another entry/],
      ['```\nopen', /unclosed code fence/],
      ['<!--\n## [2025-01-01] Old\n-->', /commented-out entry/],
    ] as const) {
      const { code, stderr } = await addWithEditor(`# Refused\n\nIt matters.\n\n${text}`);
      assert.equal(code, 65, stderr);
      assert.match(stderr, cause);
      assert.ok(fs.readFileSync(/Your text is in (\S+)\. /.exec(stderr)?.[1] ?? '', 'utf8').endsWith(text));
      assert.equal(author.read('DECISIONS.md'), FILE);
    }
    for (const type of ['convention', 'task'])
      assert.match((await addWithEditor('# Refused\n\n- a\n<!-- - b -->', type)).stderr, /commented-out list item/);
  });

  it('lets an option replace a field of a file where it is, unless the label is repeated', async () => {
    const add = (text: string) => author.ctx(['add', 'decision', '-', '--context', 'New.'], `Override\n\n${text}`);
    assert.match((await add('**Context**: a\n\n**Context**: b')).stderr, /\*\*Context\*\* more than once/);
    succeeded(await add('**Pros**: a\n\n**Context**: Old.\n\n**Pros**: b'));
    assert.match(author.read('DECISIONS.md'), /\*\*Pros\*\*: a\n\n\*\*Context\*\*: New\.\n\n\*\*Pros\*\*: b\n\n---/);
  });

  it("keeps an empty label above the author's own, and reads an underlined title", async () => {
    const body = '**Consequence**:\n\n**Good**: It is simple.';
    succeeded(await author.ctx(['add', 'decision', '-'], `Group\n=====\n\n${body}\n\n**Rationale**:\n`));
    assert.ok(author.read('DECISIONS.md').includes(`-->\n\n${body}\n\n---`));
  });

  it('says that a footer was left out', async () => {
    fs.writeFileSync(author.file('DECISIONS.md'), '# Decisions\n\n## [2025-01-01] Last\n\nOne.\n\n---\n\nTwo.\n');
    assert.match(await output(author, 'share', '--type', 'decision'), /DECISIONS.md:7: .*footer, and is not shared/);
  });
});
