/** Every surface gives the same answer about the same entries, in every clone and time zone. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { withSession } from '../../../../core/client/transport/hub-session';
import type { EntryDetail, EntryList } from '../../../../core/model/protocol/web-api';
import { loadEntryPage } from '../../../../extension/feed/entries/entry-page';
import { FeedModel } from '../../../../extension/feed/model/feed-model';
import { loadFeedPage } from '../../../../extension/feed/model/feed-page';
import { layOutEntry } from '../../../../extension/feed/pages/page-layout';
import { type AgentClient, connectAgent, startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { published } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { LspEditor } from '../../../support/lsp-editor';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { projectSession } from '../../../support/people';
import { printNotices } from '../../../support/print-html';
import { removeTempDirs, start, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { createRepository, formatAdr, writeFiles } from '../../../support/record-repository';
import { runCommand } from '../../../support/run-command';
import { secretSamples } from '../../../support/secret-samples';
import { type Folder, joinTeam, openFolder, readExport, startBranch, startProject } from '../../../support/team';
import { onTerminal } from '../../../support/terminal';
import { visitPage } from '../../../support/web-ui-client';

/** Each entry's title, number, stage and flag. Every title starts with "Parcels". */
const EXPECTED = [
  'Parcels by rail #1 current',
  'Parcels by sea #2 obsolete',
  'Parcels by truck #3 current wrong',
  'Parcels by bike #4 current outdated',
  'Parcels in boxes #5 current',
  'Parcels by air #6 current',
  'Parcels by drone #7 proposed',
  'Parcels by rocket #8 draft',
];
const ZONES = ['Pacific/Kiritimati', 'Pacific/Pago_Pago'];

interface Listed {
  readonly title: string;
  readonly counted?: { readonly title: string };
  readonly number?: number | undefined;
  readonly stage?: string | undefined;
  readonly flag?: { readonly kind: string } | undefined;
}

const toLine = ({ title, counted, number, stage, flag }: Listed): string =>
  [counted?.title ?? title, `#${number ?? ''}`, stage, ...(flag === undefined ? [] : [flag.kind])].join(' ');
const sortLines = (lines: readonly string[]): string[] => lines.toSorted();
const withoutNumbers = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/ #\d+/, ''));

/** Reads entries from text, in which the words that describe each one come before its title. */
function parseText(text: string, entryStart: RegExp): string[] {
  return text
    .split(entryStart)
    .slice(1)
    .flatMap((entry) => {
      const [, before = '', title] = /^([^]*?)^ *(Parcels \w+ \w+)$/m.exec(entry) ?? [];
      const [heading = ''] = before.split('\n');
      const [stage = 'current'] = /(?<=· )(?:draft|proposed|obsolete)(?= ·|$)/.exec(heading) ?? [];
      const [, number] = /^(\d+) ·/.exec(heading) ?? [];
      const [, kind] = /marked this (\w+)/.exec(before) ?? [];
      const line = title && toLine({ title, number: Number(number), stage, flag: kind ? { kind } : undefined });
      return line?.replace(' #NaN', '') ?? [];
    });
}

const readJson = async (folder: Folder, ...args: string[]): Promise<string[]> =>
  (await folder.json<{ entries: Listed[] }>(...args)).entries.map(toLine);

/** Runs a command in a process of its own, because a time zone applies to a whole process. */
async function readInZone({ cwd, env }: Folder, zone: string, ...args: string[]): Promise<string[]> {
  const { stdout } = succeeded(await start([...args, '--json'], { cwd, env: { ...env, TZ: zone } }).finished);
  return (JSON.parse(stdout) as { entries: Listed[] }).entries.map(toLine);
}

const NUMBERS = EXPECTED.map((line) => /#(\d+)/.exec(line)?.[1] ?? '');
const FULL_ENTRY = /^## (?:Decision|Convention) /m;
const SUMMARY = /^(?=\S+ · (?:decision|convention) · )/m;

describe('the same entries on every surface', () => {
  let hub: HubProcess;
  const folders = {} as Record<'another project' | 'the author' | 'a shallow clone', Folder>;
  const agents = new Map<Folder, AgentClient>();
  let hubAgent: AgentClient;
  let page: Awaited<ReturnType<typeof visitPage>>;

  const openCatalog = ({ cwd, env }: Folder): Catalog =>
    new Catalog({ paths: projectPaths(cwd), project: path.basename(cwd), env });
  const askAgent = async (folder: Folder, tool: string, args: Record<string, unknown>): Promise<string> => {
    const agent = agents.get(folder) ?? (await startAgent({ dir: folder.cwd, env: folder.env }));
    agents.set(folder, agent);
    return agent.call(tool, args);
  };

  before(async () => {
    hub = await startHub();
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'eve'), 'web');
    const repository = { dir: shop.cwd, env: shop.env };
    const remote = tempDir();
    const add = (type: string, id: string, title: string, ...more: string[]) =>
      shop.print(
        'add',
        type,
        title,
        ...(type === 'decision' ? ['--id', id, '-m', 'It suits us.'] : []),
        '--share',
        ...more,
      );
    const edit = (from: string, to: string): void => {
      const file = path.join(shop.cwd, '.context/DECISIONS.md');
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(from, to));
    };
    git(repository, 'init', '-q', '--bare', '-b', 'main', remote);
    git(repository, 'remote', 'add', 'origin', remote);
    for (const id of ['rail', 'sea', 'truck', 'bike']) await add('decision', id, `Parcels by ${id}`);
    await add('convention', '', 'Parcels in boxes');
    commit(repository, 'first');
    git(repository, 'commit', '-q', '--allow-empty', '-m', 'second');
    git(repository, 'push', '-qu', 'origin', 'main');
    const bob = await joinTeam(hub, 'bob');
    const shallow = openFolder(path.join(bob.cwd, '..', 'shop'), bob.env);
    git({ dir: bob.cwd, env: bob.env }, 'clone', '-q', '--depth', '1', `file://${remote}`, shallow.cwd);
    await shallow.print('connection', 'register', '--project', 'shop', '--no-input');

    // A log can have a replacement whose author never changed the entry that it replaces.
    const airText = 'It is fast.\n\n**Replaces**: (sea)';
    const air = `## [2026-01-02-120000] Parcels by air\n\n<!-- ctx:id=air -->\n\n${airText}`;
    fs.appendFileSync(path.join(shop.cwd, '.context/DECISIONS.md'), `\n${air}\n`);
    const airEntry = { ...published('air', `Parcels by air\n\n${airText}`), timestamp: '2026-01-02T12:00:00Z' };
    await withSession(projectSession(shop, 'shop'), (session) => session.publish([airEntry]));
    await add('decision', 'drone', 'Parcels by drone', '--status', 'Proposed');
    commit(repository);
    git(repository, 'push', '-q');
    git(repository, 'switch', '-qc', 'ideas');
    await add('decision', 'rocket', 'Parcels by rocket');
    await web.print('flag', '3', 'wrong', 'Too slow');
    await web.print('flag', '4', 'outdated', 'We sold the bikes');
    await shop.print('sync');
    edit('Parcels by rail', 'Freight by tram');
    await shop.print('share', '--id', 'rail');
    await shop.print('review', 'retire', 'truck', 'Too slow');
    commit(repository);
    git(repository, 'switch', '-q', 'main');

    Object.assign(folders, { 'another project': web, 'the author': shop, 'a shallow clone': shallow });
    for (const folder of Object.values(folders)) await folder.print('sync');
    const { token } = await registerClient(hub, 'docs');
    hubAgent = await connectAgent(hub.address, token);
    page = await visitPage(hub.address, token);
  });
  after(async () => {
    // The setup may have been skipped before it connected to the hub's MCP server.
    const clients: (AgentClient | undefined)[] = [hubAgent, ...agents.values()];
    await Promise.all(clients.filter((client) => client !== undefined).map((client) => client.close()));
    await hub.stop();
    removeTempDirs();
  });

  /** The replacement is dated long ago. */
  const RECENT = EXPECTED.filter((line) => !line.includes('by air'));
  const LOCAL_SURFACES: Record<string, readonly [(folder: Folder) => Promise<string[]>, readonly string[]]> = {
    'ctx list': [(folder) => readJson(folder, 'list'), EXPECTED],
    'ctx search': [(folder) => readJson(folder, 'search', 'parcels'), EXPECTED],
    'ctx feed': [(folder) => readJson(folder, 'feed', '--since', '1h'), EXPECTED],
    'ctx show': [
      (folder) =>
        Promise.all(
          NUMBERS.map(async (number) => toLine((await folder.json<{ entry: Listed }>('show', number)).entry)),
        ),
      EXPECTED,
    ],
    'ctx list --status': [(folder) => readJson(folder, 'list', '--status', 'obsolete'), ['Parcels by sea #2 obsolete']],
    'ctx list --since, east of UTC': [(folder) => readInZone(folder, ZONES[0] ?? '', 'list', '--since', '1h'), RECENT],
    'ctx search --since, west of UTC': [
      (folder) => readInZone(folder, ZONES[1] ?? '', 'search', 'parcels', '--since', '1h'),
      RECENT,
    ],
    "MCP's search": [
      async (folder) =>
        parseText(
          await askAgent(folder, 'search_team_knowledge', { query: 'parcels', limit: 20, since: '2026-06-01' }),
          SUMMARY,
        ),
      withoutNumbers(RECENT),
    ],
    "MCP's recent entries": [
      async (folder) => parseText(await askAgent(folder, 'recent_team_knowledge', { days: 1 }), SUMMARY),
      withoutNumbers(RECENT),
    ],
    "the editor's feed": [
      async (folder) => {
        const query = { ...new FeedModel(50).getQuery(''), mark: { upTo: 0, beyond: [] } };
        const { items, backlogEntries } = await loadFeedPage(openCatalog(folder), query);
        return [...items, ...backlogEntries].flatMap((item) => ('count' in item ? [] : toLine(item)));
      },
      EXPECTED,
    ],
    "the editor's pages": [
      async (folder) => {
        const catalog = openCatalog(folder);
        const pages = (await catalog.list()).entries.map(({ id, type }) =>
          loadEntryPage(catalog, { origin: 'shop', id, type }),
        );
        return (await Promise.all(pages)).map((entryPage) => toLine(entryPage?.shared?.entry ?? assert.fail()));
      },
      EXPECTED,
    ],
  };

  for (const place of ['another project', 'the author', 'a shallow clone'] as const) {
    for (const [surface, [read, expected]] of Object.entries(LOCAL_SURFACES))
      it(`${surface}, for ${place}`, async () =>
        assert.deepEqual(sortLines(await read(folders[place])), sortLines(expected)));

    it(`the prompt hook offers only what is current and not flagged, for ${place}`, async () => {
      const { cwd, env } = folders[place];
      for (const line of EXPECTED) {
        const [title = ''] = line.split(' #');
        const stdin = JSON.stringify({ session_id: line, prompt: `${title}?` });
        const { stdout } = succeeded(
          await runCommand(['agent', '--hook', '--prompt', '--format', 'text'], { cwd, env, stdin }),
        );
        // Another project's convention is a different matter.
        if (!title.includes('boxes'))
          assert.equal(stdout.includes(title), line.endsWith(' current'), `${line}\n${stdout}`);
      }
    });
  }

  const OTHER_SURFACES: Record<string, () => Promise<string[]>> = {
    "MCP's full entries": async () =>
      parseText(await askAgent(folders['another project'], 'get_team_entries', { ids: NUMBERS }), FULL_ENTRY),
    "the hub's /mcp": async () => parseText(await hubAgent.call('get_team_entries', { ids: NUMBERS }), FULL_ENTRY),
    async 'the web UI'() {
      const { rows } = (await page.get('/v1/entries')).body as EntryList;
      const details = await Promise.all(
        rows.map(async ({ sequence }) => (await page.get(`/v1/entries/${sequence}`)).body as EntryDetail),
      );
      return details.map(({ flags: [kind], ...detail }) => toLine({ ...detail, flag: kind && { kind } }));
    },
  };

  for (const [surface, read] of Object.entries(OTHER_SURFACES))
    it(surface, async () => assert.deepEqual(sortLines(await read()), sortLines(EXPECTED)));

  it('the Markdown export, which has no drafts', () => {
    const exported = parseText(readExport(folders['another project']), FULL_ENTRY);
    assert.deepEqual(sortLines(exported), sortLines(EXPECTED.filter((line) => !line.endsWith(' draft'))));
  });

  it("no screen mentions a later version's number", async () => {
    for (const args of [['list'], ['feed', '--since', '1h'], ['status'], ['review'], ['show', '3'], ['history', '3']]) {
      const { stdout } = await folders['the author'].run(...args);
      const numbers = [...stdout.matchAll(/(?:#|ctx (?:show|review \w+|retire|edit|flag) )(\d+)\b/g)].map(
        ([, number = '']) => number,
      );
      assert.ok(args[0] === 'list' || numbers.length > 0, stdout);
      assert.deepEqual(
        numbers.filter((number) => !NUMBERS.includes(number)),
        [],
        stdout,
      );
    }
  });

  // Mocha runs this after the tests above, which don't expect another project's entries.
  describe('the word for each state', () => {
    /** Each entry's ID, the word that people read, and the word that scripts and agents have got since its release. */
    const STATES = [
      ['steel', 'current', 'current'],
      ['glass', 'proposed', 'proposed'],
      ['straw', 'retired', 'obsolete'],
      ['wood', 'replaced', 'obsolete'],
      ['clay', 'draft', 'draft'],
    ] as const;
    const STATE_WORD = /\b(?:proposed|retired|replaced|obsolete|superseded|draft)\b/i;
    const numbers = new Map<string, string>();
    let depot: Folder;
    let reader: Folder;

    const findRow = (text: string, id: string): string =>
      text.split('\n').find((line) => line.includes(`Crates of ${id}`) && !/^ *Replace/.test(line)) ??
      assert.fail(text);
    const getHeading = (text: string): string =>
      /^(?:## )?Decision [^]*?Crates of/m.exec(text)?.[0] ?? assert.fail(text);
    const add = async (id: string, ...flags: string[]): Promise<void> => {
      const output = await depot.print(
        'add',
        'decision',
        `Crates of ${id}`,
        '-m',
        'They last.',
        '--id',
        id,
        '--share',
        ...flags,
      );
      numbers.set(id, /#(\d+)/.exec(output)?.[1] ?? assert.fail(output));
    };
    const readEditorPage = async (id: string): Promise<string> => {
      const entryPage = await loadEntryPage(openCatalog(reader), { origin: 'depot', id, type: 'decision' });
      return printNotices(layOutEntry(entryPage?.shared?.entry ?? assert.fail(id)));
    };

    before(async () => {
      reader = folders['another project'];
      depot = await startProject(folders['the author'], 'depot');
      for (const id of ['straw', 'wood']) await add(id);
      await add('steel', '--replaces', 'wood');
      await add('glass', '--status', 'Proposed');
      await depot.print('review', 'retire', 'straw', 'It rots');
      startBranch(depot, 'pottery');
      await add('clay');
      await reader.print('sync');
    });

    const IDS = STATES.map(([id]) => id);
    const readRows = async (output: Promise<string>): Promise<string[]> => {
      const text = await output;
      return IDS.map((id) => findRow(text, id));
    };
    const readHeadings = (read: (number: string) => Promise<string>): Promise<string[]> =>
      Promise.all(IDS.map(async (id) => getHeading(await read(numbers.get(id) ?? assert.fail(id)))));
    const readWebLabels = async (): Promise<string[]> => {
      const { rows } = (await page.get('/v1/entries?project=depot')).body as EntryList;
      return IDS.map((id) => rows.find((row) => JSON.stringify(row.title).includes(id))?.state ?? '');
    };

    const LIST = ['list', '--project', 'depot'];
    const SURFACES: Record<string, readonly ['people' | 'programs', () => Promise<string[]>]> = {
      'ctx list in a terminal': ['people', () => readRows(reader.look(...LIST))],
      "ctx list in the author's terminal": ['people', () => readRows(depot.look(...LIST))],
      'ctx search in a terminal': ['people', () => readRows(reader.look('search', 'crates', '--limit', '10'))],
      'ctx show in a terminal': ['people', () => readHeadings((number) => reader.look('show', number))],
      'ctx history in a terminal': ['people', () => readHeadings((number) => reader.look('history', number))],
      'ctx feed': ['people', () => readRows(reader.print('feed', '--since', '1h'))],
      "the editor's page": ['people', () => Promise.all(IDS.map(readEditorPage))],
      'the web UI': ['people', readWebLabels],
      'ctx list in a pipe': ['programs', () => readRows(reader.print(...LIST))],
      'ctx search in a pipe': ['programs', () => readRows(reader.print('search', 'crates'))],
      MCP: ['programs', () => readHeadings((number) => askAgent(reader, 'get_team_entries', { ids: [number] }))],
    };

    for (const [surface, [audience, read]] of Object.entries(SURFACES))
      it(surface, async () => {
        const texts = await read();
        assert.deepEqual(
          texts.map((text) => STATE_WORD.exec(text)?.[0].toLowerCase() ?? 'current'),
          STATES.map(([, word, releasedWord]) => (audience === 'people' ? word : releasedWord)),
          texts.join('\n'),
        );
      });

    it('says that a draft is not current, and keeps the released words for a pipe and JSON', async () => {
      assert.match(await depot.look('status'), /Your drafts, which aren't current until they are merged:/);
      assert.match(await depot.print('status'), /Your drafts, which count once they are merged:/);
      assert.match(await reader.look('show', 'depot/clay'), /It isn't current until it is\s+merged/);
      assert.match(await reader.print('show', 'depot/clay'), /It counts once it is merged/);
    });

    it('retires an entry with "ctx retire", and no longer recommends it as a successor', async () => {
      commit(depot);
      git(depot, 'switch', '-q', 'main');
      assert.match(await readEditorPage('wood'), /Use .*Crates of steel.* instead/);

      assert.match(await depot.print('retire', 'steel', 'It rusts'), /^Retired: Crates of steel .*was shared\.\n$/);
      await reader.print('sync');
      assert.match(await reader.print('feed', '--since', '1h'), /\[retired\] Crates of steel.*\n +Reason: It rusts/);
      assert.match(await reader.look('show', numbers.get('wood') ?? ''), /Replaced by #\d+, which was retired/);
      assert.match(await readEditorPage('wood'), /which was retired\. Neither applies/);
    });

    it('says "Replaced" when a command replaces an entry, and keeps "Retired" for a pipe', async () => {
      for (const id of ['tin', 'zinc', 'iron']) await add(id);
      assert.match(await depot.look('retire', 'tin', '--by', 'iron'), /^Replaced: Crates of tin/m);
      assert.match(await depot.print('retire', 'zinc', '--by', 'iron'), /^Retired: Crates of zinc/m);
      assert.match(await depot.look('accept', 'tin'), /^Replaced: Crates of iron/m);
      assert.match(await depot.print('accept', 'iron'), /^Retired: Crates of tin/m);
    });

    it('calls an edited entry replaced in "ctx status"', async () => {
      replaceText(depot, '.context/DECISIONS.md', 'Crates of zinc\n', 'Crates of brass\n');
      assert.match(await depot.look('status'), /Crates of brass \(replaced\)/);
      assert.match(await depot.print('status'), /Crates of brass \(retired\)/);
    });

    it('prints no title for a retracted entry, except in the rows that a pipe gets', async () => {
      await add('lead');
      await depot.print('retract', 'lead');
      replaceText(depot, '.context/DECISIONS.md', 'Crates of lead', 'Crates of lead paint');

      const text = await depot.look('status');
      assert.match(text, /^Retracted\..*\n +decision +lead$/m);
      assert.doesNotMatch(text, /Crates of lead/);
      assert.match(await depot.look('share', '--changed', '--dry-run'), /^Retracted\..*\n +decision +lead$/m);
      assert.match(await depot.print('status'), /^Retracted\..*\n.*Crates of lead paint$/m);
    });

    describe('for a file that a mirror holds back', () => {
      before(async () => {
        const yard = await MirroredRepository.create('yard');
        const secret = secretSamples(1)[0]?.text ?? assert.fail();
        writeFiles(yard.maintainer, { 'docs/adr/0001-gates.md': formatAdr('1. Lock the gates') });
        yard.push();
        succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${yard.remote}`, '--guides', '--yes'));
        writeFiles(yard.maintainer, {
          'docs/adr/0001-gates.md': `${formatAdr('1. Lock the gates')}\n${secret}\n`,
          'docs/keys.md': `# Keys\n\n${secret}\n`,
        });
        await yard.merge(hub);
        await reader.print('sync');
      });

      const operate = async (command: string): Promise<string> => (await hubCommand(hub.dataDir, command)).stdout;
      const readEditorBanner = async (): Promise<string> => {
        const catalog = openCatalog(reader);
        const { entries } = await catalog.list({ project: 'yard' });
        const { id, type } = entries.find(({ title }) => title.includes('gates')) ?? assert.fail();
        const entryPage = await loadEntryPage(catalog, { origin: 'yard', id, type });
        return printNotices(layOutEntry(entryPage?.shared?.entry ?? assert.fail(id)));
      };

      /** Readers of an entry keep its earlier text. They learn that the file has changed, but not why it wasn't published. */
      const HELD_SURFACES: Record<string, readonly [() => Promise<string>, string]> = {
        'ctx hub mirror': [() => operate('mirror'), 'held back'],
        'ctx hub status': [() => operate('status'), 'held back'],
        'ctx show of a guide': [async () => (await reader.run('show', 'yard/docs/keys.md')).stderr, 'held back'],
        'ctx list in a terminal': [() => reader.look('list', '--project', 'yard'), 'file has changed'],
        'ctx show in a terminal': [() => reader.look('show', 'yard/ADR-1'), 'file has changed'],
        "the editor's page": [readEditorBanner, 'file has changed'],
        MCP: [() => askAgent(reader, 'get_team_entries', { ids: ['yard/ADR-1'] }), 'file has changed'],
      };

      for (const [surface, [read, words]] of Object.entries(HELD_SURFACES))
        it(`${surface} says "${words}"`, async () => {
          const text = await read();
          const found = text.toLowerCase().match(/held back|withheld|file has changed/g);
          assert.deepEqual([...new Set(found)], [words], text);
        });
    });

    // This comes last, because it stops the hub.
    describe('while the hub is down', () => {
      it('calls an unsent entry queued in a terminal, and pending in a pipe and JSON', async () => {
        await hub.stop();
        const { stderr } = await depot.run('add', 'convention', 'Crates of paper', '--id', 'paper', '--share');
        assert.match(stderr, /Entry "Crates of paper" is queued.*run "ctx sync"/);

        const terminal = await onTerminal(['status'], { cwd: depot.cwd, env: { ...depot.env, NO_COLOR: '1' } });
        assert.match(terminal.stdout, /^Queued:.*\s+convention .*Crates of paper/m);
        assert.match(terminal.stdout, /^Queued: +ctx sync/m);
        assert.match(terminal.stdout, /^depot at .*: can't sync\s*$/m);
        assert.match(
          (await depot.run('status')).stdout,
          /^depot at .*: not connected\n[^]*^Pending:.*\n.*Crates of paper/m,
        );
        const { entry } = await depot.json<{ entry: { share_state: string } }>('show', 'paper');
        assert.equal(entry.share_state, 'pending');
      });
    });
  });
});

describe('records in place on every surface', () => {
  const CURRENT = 'Parcels by rail';
  const OBSOLETE = 'Parcels by sea';
  const CODE = '// See ADR-2, which came after ADR-1.\n';
  let repository: ReturnType<typeof createRepository>;
  let folder: Folder;
  let agent: AgentClient;

  before(async () => {
    repository = createRepository({
      'docs/adr/0001-sea.md': formatAdr(`1. ${OBSOLETE}`, 'Superseded by [2](0002-rail.md)'),
      'docs/adr/0002-rail.md': formatAdr(`2. ${CURRENT}`),
    });
    writeFiles(repository, { 'src/ship.ts': CODE });
    folder = openFolder(path.join(repository.cwd, 'src'), repository.env);
    agent = await startAgent({ dir: folder.cwd, env: folder.env });
  });
  after(async () => {
    await agent.close();
    removeTempDirs();
  });

  const runHook = async (...args: string[]): Promise<string> => {
    const { cwd, env } = folder;
    const stdin = JSON.stringify({ session_id: args.join(), prompt: `${CURRENT}?` });
    return succeeded(await runCommand(['agent', '--hook', '--format', 'text', ...args], { cwd, env, stdin })).stdout;
  };
  const readHover = async (): Promise<string> => {
    const editor = await new LspEditor().initialize();
    try {
      const textDocument = { uri: await editor.open(path.join(folder.cwd, 'ship.ts'), CODE) };
      const position = { line: 0, character: CODE.indexOf('ADR-2') };
      return JSON.stringify(await editor.connection.sendRequest('textDocument/hover', { textDocument, position }));
    } finally {
      await editor.stop();
    }
  };
  /** Each surface, and whether it also shows the obsolete record. */
  const SURFACES: Record<string, readonly [() => Promise<string>, boolean]> = {
    'ctx list': [() => folder.print('list', '--json'), true],
    'ctx list --status': [() => folder.print('list', '--status', 'current', '--json'), false],
    'ctx search': [() => folder.print('search', 'parcels', '--json'), true],
    'ctx show': [() => folder.print('show', 'ADR-2', '--json'), false],
    'ctx why': [() => folder.print('why', 'ship.ts'), true],
    'ctx review --diff': [() => folder.print('review', '--diff'), true],
    'a pull request': [() => folder.print('review', '--diff', '--markdown'), true],
    'ctx agent': [() => folder.print('agent'), false],
    'the session hook': [runHook, false],
    'the prompt hook': [() => runHook('--prompt'), false],
    "MCP's search": [() => agent.call('search_team_knowledge', { query: 'parcels' }), true],
    "MCP's search for a file": [() => agent.call('search_team_knowledge', { query: 'src/ship.ts' }), true],
    "MCP's full entries": [() => agent.call('get_team_entries', { ids: ['ADR-1', 'docs/adr/0002-rail.md'] }), true],
    'the language server': [readHover, false],
    "the editor's side bar": [
      async () =>
        JSON.stringify(
          await new Catalog({ paths: projectPaths(repository.cwd), project: 'shop', env: folder.env }).listRecords(),
        ),
      true,
    ],
  };

  for (const [surface, [read, showsObsolete]] of Object.entries(SURFACES))
    it(`${surface} names them, and writes nothing`, async () => {
      const text = await read();
      assert.ok(text.includes(CURRENT) && text.includes('ADR-2'), text);
      assert.deepEqual(
        [text.includes(OBSOLETE), /obsolete|replaced\*\*|superseded|\[past\]/i.test(text)],
        [showsObsolete, showsObsolete],
        text,
      );
      assert.deepEqual(fs.readdirSync(repository.cwd).sort(), ['.git', 'docs', 'src']);
      assert.equal(git(repository, 'status', '--porcelain', '--ignored', '-uall'), '?? src/ship.ts\n');
    });
});
