/**
 * T24: tries every combination of role, read limits and access route. Each user must have exactly the permissions
 * described in docs/hosting/team.md and docs/hosting/security.md. Add a row here for each new request, tool or command.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../core/client/project/project-directory';
import { joinWithInvitation } from '../../core/client/setup/join';
import { registerWithJoinedHub } from '../../core/client/setup/registration';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { requestLocalHub, sendHttpRequest } from '../../core/machine/local-hub/control-client';
import { ENTRY_TYPES, type EntryType } from '../../core/model/entry/entry';
import { parseInvitation } from '../../core/model/protocol/invitation';
import type { ReadLimits } from '../../core/model/protocol/read-access';
import type { RequestKind } from '../../core/model/protocol/requests';
import { includesRole, type Role, ROLES } from '../../core/model/protocol/roles';
import { formatToken, splitTrust, withTrust } from '../../core/model/protocol/token';
import { FOR_YOU_PATH, type ForYouList, type Overview, type ProjectRow } from '../../core/model/protocol/web-api';
import { ADMIN_REQUESTS } from '../../hub/server/sessions/admin-requests';
import { type AgentClient, connectAgent, startAgent } from './agent-client';
import type { Layout } from './deployments';
import { guidePermissions } from './guide-permissions';
import { type HubProcess, registerClient } from './hub-process';
import { ctx, type Finished, tempDir, until, userEnv } from './processes';
import { type Message, rawSession } from './raw-session';
import { repositoryPermissions } from './repository-permissions';
import { runCommand } from './run-command';
import { scaled } from './scale';
import { SAMPLE_LINK } from './sign-in/claims';
import { type PageVisitor, visitPage } from './web-ui-client';

const PROJECTS = ['alpha', 'beta', 'home'] as const;

/** The read limits that an operator can set, both individually and in combination. */
const LIMITS: Readonly<Record<string, ReadLimits>> = {
  none: {},
  types: { types: ['decision', 'task'] },
  projects: { origins: ['alpha'] },
  both: { types: ['decision'], origins: ['alpha'] },
};

interface Person {
  readonly name: string;
  readonly role: Role;
  readonly limits: ReadLimits;
  readonly hub: HubProcess;
  readonly env: NodeJS.ProcessEnv;
  /** The machine token, including the trust information. */
  readonly machine: string;
}

/** A user's connected project folder. */
interface Folder {
  readonly person: Person;
  readonly project: string;
  readonly dir: string;
  /** The project client's token, including the trust information. */
  readonly token: string;
}

interface Shared {
  readonly id: string;
  readonly type: EntryType;
  readonly origin: string;
}

const ENTRIES: readonly Shared[] = PROJECTS.flatMap((origin) =>
  ENTRY_TYPES.map((type) => ({ id: `${origin}.${type}`, type, origin })),
);

/** The user's own project, which was connected before the limits were set. All other projects belong to other users. */
const OWN = 'home';

/** The documented read permissions. */
const mayRead =
  ({ person: { limits }, project }: Folder) =>
  ({ type, origin }: Shared): boolean =>
    limits.types?.includes(type) !== false &&
    (limits.origins?.includes(origin) !== false || (origin === OWN && project === OWN));

const sorted = (ids: Iterable<string>): readonly string[] => [...new Set(ids)].sort();
const idsIn = (value: unknown): readonly string[] =>
  ENTRIES.map(({ id }) => id).filter((id) => JSON.stringify(value).includes(`marker ${id} end`));

async function joined(hub: HubProcess, name: string, role: Role): Promise<Pick<Person, 'env' | 'machine'>> {
  const env = userEnv(tempDir('ctx-machine'));
  const invitation = { name, role, addresses: [hub.address] };
  const { line } = (await requestLocalHub(hub.dataDir, 'person_invite', invitation)) as { line: string };
  await joinWithInvitation(parseInvitation(line), { env });
  const [known] = await readJoinedHubs(env);
  assert.ok(known);
  return { env, machine: withTrust(known.token, known.trust) };
}

async function connected(person: Person, project: string): Promise<Folder> {
  const dir = path.join(person.env['HOME'] ?? '', project);
  fs.mkdirSync(path.join(dir, '.context'), { recursive: true });
  const [hub] = await readJoinedHubs(person.env);
  assert.ok(hub);
  const { connection } = await registerWithJoinedHub(projectPaths(dir), person.env, hub, { project });
  return { person, project, dir, token: withTrust(connection.token, connection.trust) };
}

const run = ({ dir, person }: Folder, ...args: readonly string[]): Promise<Finished> =>
  runCommand(args, { cwd: dir, env: person.env });

const session = ({ person, token }: Folder) => openSession({ address: person.hub.address, token });

const browsers = new WeakMap<Folder, Promise<PageVisitor>>();

function browser(folder: Folder): Promise<PageVisitor> {
  const known = browsers.get(folder) ?? visitPage(`127.0.0.1:${folder.person.hub.port}`, folder.token);
  browsers.set(folder, known);
  return known;
}

/** The ways to read entries. Each route returns the IDs of the entries that it shows. */
const READING: Readonly<Record<string, (folder: Folder) => Promise<readonly string[]>>> = {
  'session: sync': async (folder) => {
    const opened = await session(folder);
    const { entries } = await opened.syncPage({});
    await opened.close();
    return idsIn(entries);
  },
  'session: listen': async ({ person, token }) => {
    const raw = await rawSession(person.hub.address, token);
    assert.equal((await raw.ask({ kind: 'listen', request: 1 }))['kind'], 'listening');
    const pushed = (): readonly string[] => idsIn(raw.messages.filter(({ kind }) => kind === 'entries'));
    const page = await raw.ask({ kind: 'sync', request: 2 });
    await raw.next(() => pushed().length >= idsIn(page).length);
    raw.ws.terminate();
    return pushed();
  },
  'page: list': async (folder) => idsIn((await (await browser(folder)).get('/v1/entries')).body),
  'page: search': async (folder) => {
    const page = await browser(folder);
    const answer = await until('the index is complete', async () => {
      const { body } = await page.get('/v1/entries?q=marker');
      return (body as { incomplete: boolean }).incomplete ? undefined : body;
    });
    return ENTRIES.map(({ id }) => id).filter((id) => JSON.stringify(answer).includes(` ${id} end`));
  },
  'page: each entry by its number': async (folder) => {
    const page = await browser(folder);
    const found: string[] = [];
    for (const at of ENTRIES.keys()) {
      const { body } = await page.get(`/v1/entries/${at + 1}`);
      found.push(...idsIn({ title: (body as { title?: string }).title }));
    }
    return found;
  },
  "page: each project's index": async (folder) => {
    const page = await browser(folder);
    const projects = new Set(ENTRIES.map(({ id }) => id.split('.')[0] ?? ''));
    return idsIn(await Promise.all([...projects].map((project) => page.get(`/v1/projects/${project}`))));
  },
  'page: the mentions of each entry': async (folder) => {
    const page = await browser(folder);
    const responses = await Promise.all(ENTRIES.map((_, at) => page.get(`/v1/entries/${at + 1}/mentions`)));
    return ENTRIES.filter((_, at) => responses[at]?.status === 200).map(({ id }) => id);
  },
  'the hub: MCP': async ({ person, token }) => {
    const agent = await connectAgent(person.hub.address, token);
    const found = await until('the index is complete', async () => {
      const text = await agent.call('search_team_knowledge', { query: 'marker', limit: 50 });
      return text.includes('still indexing') ? undefined : idsIn(text);
    });
    const ids = ENTRIES.map(({ id }) => id);
    assert.deepEqual(idsIn(await agent.call('get_team_entries', { ids })), found);
    await agent.close();
    return found;
  },
  'page: projects and overview': async (folder) => {
    const page = await browser(folder);
    const rows = (await page.get('/v1/projects')).body as readonly ProjectRow[];
    const found = rows.flatMap(({ project, types }) => types.map(([type]) => `${project}.${type}`));
    const overview = (await page.get('/v1/overview')).body as Overview;
    assert.deepEqual(
      idsIn(overview).filter((id) => !found.includes(id)),
      [],
    );
    const counted = overview.weeks.flatMap(({ counts }) => counts).reduce((sum, count) => sum + count, 0);
    // A project can have several entries of the same type, because earlier tests in the table also publish entries.
    const listed = rows.flatMap(({ types }) => types).reduce((sum, [, count]) => sum + count, 0);
    assert.deepEqual([overview.projects, counted], [rows.length, listed]);
    return found;
  },
};

/** The ways to read a project's local cache. The project under test has no local entries. */
const READING_HERE: Readonly<Record<string, (folder: Folder) => Promise<readonly string[]>>> = {
  'command: list': async (folder) => idsIn((await run(folder, 'list', '--all', '--json')).stdout),
  'command: search': async (folder) => idsIn((await run(folder, 'search', 'marker', '--json')).stdout),
  'command: agent --include-hub': async (folder) => idsIn((await run(folder, 'agent', '--include-hub')).stdout),
  'any tool: the files': ({ dir }) => {
    const files = fs.readdirSync(dir, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
    return Promise.resolve(idsIn(files.map((file) => fs.readFileSync(path.join(file.parentPath, file.name), 'utf8'))));
  },
  MCP: async ({ dir, person: { env } }) => {
    const agent = await startAgent({ dir, env });
    try {
      const found = await agent.call('search_team_knowledge', { query: 'marker', limit: 50 });
      const recent = await agent.call('recent_team_knowledge', { days: 3_650 });
      const ids = ENTRIES.map(({ id }) => id).slice(0, 20);
      const read = await agent.call('get_team_entries', { ids });
      assert.deepEqual(idsIn(found), idsIn(recent));
      assert.deepEqual(idsIn(found), idsIn(read));
      return idsIn(found);
    } finally {
      await agent.close();
    }
  },
};

type Who = Role | 'nobody';
type Deeds = Readonly<Record<RequestKind, Who>>;

const FOR_OPERATORS = {
  ...({ client_list: 'operator', client_revoke: 'operator', person_invite: 'operator' } as const),
  ...({ person_list: 'operator', person_role: 'operator', person_remove: 'operator', audit: 'operator' } as const),
};
/** The minimum role for each request, by token type. */
const DOING: Readonly<Record<'project' | 'machine', Deeds>> = {
  project: {
    publish: 'writer',
    mark: 'writer',
    retract_again: 'writer',
    reply: 'writer',
    note_erase: 'writer',
    note_resend: 'writer',
    notes_check: 'reader',
    unhide_notes: 'operator',
    listen: 'reader',
    sync: 'reader',
    status: 'reader',
    page_code: 'reader',
    join: 'nobody',
    register: 'nobody',
    project_find: 'nobody',
    checkout_check: 'nobody',
    address: 'reader',
    user_names: 'reader',
    mentions_done: 'reader',
    positions_get: 'reader',
    positions_add: 'reader',
    for_you: 'reader',
    hide_notices: 'reader',
    link: 'nobody',
    person_identity: 'nobody',
    ...FOR_OPERATORS,
  },
  machine: {
    publish: 'nobody',
    mark: 'operator',
    retract_again: 'nobody',
    reply: 'writer',
    note_erase: 'writer',
    note_resend: 'writer',
    notes_check: 'reader',
    unhide_notes: 'operator',
    listen: 'reader',
    sync: 'reader',
    status: 'reader',
    page_code: 'reader',
    join: 'nobody',
    register: 'reader',
    project_find: 'reader',
    checkout_check: 'nobody',
    address: 'reader',
    hide_notices: 'nobody',
    user_names: 'reader',
    mentions_done: 'reader',
    positions_get: 'reader',
    positions_add: 'reader',
    for_you: 'reader',
    link: 'operator',
    person_identity: 'operator',
    ...FOR_OPERATORS,
  },
};

/** The requests that are denied to a user with read limits, whatever their role. */
const NEEDS_FULL_ACCESS: ReadonlySet<string> = new Set(['link', 'user_names']);

const NOBODY = 'f'.repeat(16);
/** Builds requests that do no harm if the hub allows them. */
const requestsOf = (name: string): Readonly<Record<RequestKind, object>> => ({
  publish: { entries: [{ id: `by.${name}`, type: 'task', content: 'Try', timestamp: '2026-01-31T09:30:00Z' }] },
  mark: { mark: 'outdated', reason: '', of: { origin: 'alpha', type: 'decision', id: 'alpha.decision' } },
  reply: { to: { origin: 'alpha', type: 'decision', id: 'not-there' }, text: 'Try' },
  note_erase: { sequence: 1 },
  note_resend: { id: 'note-00000000-0000-4000-8000-000000000000', text: 'Try' },
  notes_check: { ids: [] },
  unhide_notes: { of: { origin: 'alpha', type: 'decision', id: 'alpha.decision' } },
  positions_get: {},
  positions_add: { positions: [] },
  retract_again: { id: `never.by.${name}`, type: 'task' },
  listen: {},
  sync: {},
  status: {},
  page_code: {},
  join: { machine: { id: NOBODY, name: 'x', token_digest: 'f'.repeat(64) } },
  register: { project: 'tried' },
  project_find: { checkout: {} },
  checkout_check: { checkout: {} },
  client_list: {},
  client_revoke: { client_id: NOBODY },
  person_invite: { name: `guest-of-${name}` },
  person_list: {},
  user_names: {},
  mentions_done: { done: { mentions: [] } },
  for_you: {},
  hide_notices: {},
  person_role: { name: 'not-there', role: 'reader' },
  person_remove: { name: 'not-there' },
  audit: {},
  address: {},
  // The hub rejects this issuer without contacting it.
  link: { project: 'tried', link: { ...SAMPLE_LINK, issuer: 'not a URL' } },
  person_identity: { name: 'not a name', subject: 'x' },
});

/** Operator commands that work from any machine. */
const OPERATORS_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  identity: ['not a name', 'x'],
  link: [],
  unlink: ['not-there'],
  audit: [],
  client: ['list'],
  hide: ['alpha/not-there'],
  invite: ['somebody-new'],
  people: [],
  redact: ['alpha/not-there'],
  remove: ['not-there'],
  role: ['not-there', 'reader'],
  show: ['alpha/not-there'],
  unhide: ['alpha/not-there'],
};
/** Former command names that still work but are not listed in the help. */
const UNLISTED = ['show'];
/** Commands that work only on the hub's machine, through its files or local control channel. */
const ON_THE_HUBS_MACHINE =
  'backup chat confirm-access import mirror move open peer recover rejected repair restore start status stepdown stop token verify'.split(
    ' ',
  );

const namesOf = (help: string): readonly string[] => {
  const list = help.split('\nExample')[0] ?? '';
  return [...list.matchAll(/^ {2}([a-z][a-z-]*)/gm)].map(([, name = '']) => name).filter((name) => name !== 'help');
};

const codeOf = (answer: Message): string | undefined => (answer['error'] as { code?: string } | undefined)?.code;

export function rightsTable(layout: () => Layout): void {
  const people: Person[] = [];
  const own = new Map<Person, Folder>();
  const guests = new Map<Person, Folder>();
  /** Picks a node for a user in such a way that users with the same read limits are spread across nodes. */
  const hubAt = (at: number): HubProcess => layout().hubs[at % layout().hubs.length] ?? layout().hubs[0];

  before(async () => {
    const [hub] = layout().hubs;
    const founder: Person = { name: 'zoe', role: 'writer', limits: {}, hub, ...(await joined(hub, 'zoe', 'writer')) };
    for (const origin of PROJECTS) {
      const folder = await connected(founder, origin);
      const opened = await until('the node knows the token', () => session(folder).catch(() => undefined));
      await opened.publish(
        ENTRIES.filter((entry) => entry.origin === origin).map(({ id, type }) => ({
          id,
          type,
          timestamp: new Date().toISOString(),
          content: `A marker ${id} end`,
        })),
      );
      await opened.close();
    }
    // Add a few users at a time. The hub applies access changes one by one, so on a busy machine a long queue of them
    // can exceed the request timeout.
    for (const [limit, limits] of Object.entries(LIMITS))
      await Promise.all(
        ROLES.map(async (role, at) => {
          const name = `${role}-${limit}`;
          const person: Person = { name, role, limits, hub: hubAt(at), ...(await joined(hubAt(at), name, role)) };
          people.push(person);
          own.set(person, await connected(person, OWN));
          if (limit !== 'none') await requestLocalHub(hub.dataDir, 'client_grant', { client_id: name, ...limits });
          guests.set(person, await connected(person, 'beta'));
        }),
      );
    await Promise.all(
      layout().hubs.map(({ dataDir }) =>
        until('every node knows the limits', async () => {
          const { clients } = (await requestLocalHub(dataDir, 'client_list')) as {
            clients: readonly { access?: object }[];
          };
          return clients.filter(({ access }) => access !== undefined).length === 2 * ROLES.length * 3;
        }),
      ),
    );
  });

  /** Tries a route for all users and compares the results with the documented permissions. */
  const table = async (
    folders: () => Iterable<Folder>,
    wanted: (folder: Folder) => readonly string[],
    find: (folder: Folder) => Promise<readonly string[]>,
  ): Promise<void> => {
    const all = [...folders()];
    const rowOf = ({ person, project }: Folder): string => `${person.name} as ${project}`;
    const found: Record<string, readonly string[]> = {};
    // Only a few at a time, because on a busy machine the last of many handshakes would time out.
    for (let start = 0; start < all.length; start += ROLES.length) {
      const batch = all.slice(start, start + ROLES.length);
      await Promise.all(batch.map(async (folder) => (found[rowOf(folder)] = sorted(await find(folder)))));
    }
    assert.deepEqual(found, Object.fromEntries(all.map((folder) => [rowOf(folder), wanted(folder)])));
  };
  const everywhere = (): Iterable<Folder> => [...own.values(), ...guests.values()];
  const readable = (folder: Folder): readonly string[] => sorted(ENTRIES.filter(mayRead(folder)).map(({ id }) => id));

  for (const [route, find] of Object.entries(READING)) {
    it(`reads via ${route}`, () => table(everywhere, readable, find));
  }

  /**
   * Picks one user per read limit, each with a different role. One user per limit is enough, because a project caches
   * only what the hub sent, and the tests above already check what the hub sends. Small-scale runs cover only the
   * user who has both read limits.
   */
  const inTurn = (): readonly Folder[] =>
    Object.entries(LIMITS)
      .flatMap(([limit, { origins }], at) => {
        const person = people.find(({ name }) => name === `${ROLES[at % ROLES.length] ?? ''}-${limit}`);
        const folders = person === undefined ? [] : [own.get(person), origins && guests.get(person)];
        return folders.flatMap((folder) => folder ?? []);
      })
      .slice(scaled(-2, 0));

  describe('in a project', () => {
    before(async () => {
      for (const { code, stderr } of await Promise.all(inTurn().map((folder) => run(folder, 'connection', 'sync')))) {
        assert.equal(code, 0, stderr);
      }
    });
    for (const [route, find] of Object.entries(READING_HERE)) {
      it(`reads via ${route}`, () => table(inTurn, readable, find));
    }
  });

  describe('actions', () => {
    /** Returns the requests that the hub allows for this token. */
    const allowed = async (address: string, token: string, name: string): Promise<readonly string[]> => {
      const raw = await rawSession(address, token);
      const done: string[] = [];
      for (const [at, [kind, body]] of Object.entries(requestsOf(name)).entries()) {
        if (codeOf(await raw.ask({ kind, request: at + 1, ...body })) !== 'forbidden') done.push(kind);
      }
      raw.ws.terminate();
      return done.sort();
    };

    it("an agent token's session is read-only", async () => {
      const token = { kind: 'mac', id: 'a'.repeat(16), secret: 'b'.repeat(64) } as const;
      const machine = { id: token.id, name: 'agent', token_digest: sha256Hex(token.secret) };
      const [hub] = layout().hubs;
      await requestLocalHub(hub.dataDir, 'person_invite', { name: 'helper', role: 'reader', machine });
      assert.deepEqual(await allowed(hub.address, formatToken(token), 'helper'), ['listen', 'status', 'sync']);
    });

    for (const [token, deeds] of Object.entries(DOING) as [keyof typeof DOING, Deeds][]) {
      it(`via a session with a ${token} token`, async () => {
        const found = new Map<string, readonly string[]>();
        const wanted = new Map<string, readonly string[]>();
        await Promise.all(
          people.map(async (person) => {
            const with_ = token === 'machine' ? person.machine : (own.get(person)?.token ?? '');
            found.set(person.name, await allowed(person.hub.address, with_, person.name));
            const may = ([kind, who]: readonly [string, Who]): boolean =>
              who !== 'nobody' &&
              includesRole(person.role, who) &&
              !(NEEDS_FULL_ACCESS.has(kind) && Object.keys(person.limits).length > 0);
            wanted.set(
              person.name,
              Object.entries(deeds)
                .filter(may)
                .map(([kind]) => kind),
            );
          }),
        );
        for (const [name, done] of wanted) assert.deepEqual(found.get(name), done.toSorted(), name);
      });
    }

    it('via the web UI', async () => {
      const orders = [
        { kind: 'mark', mark: 'outdated', reason: '', of: { origin: 'alpha', type: 'decision', id: 'alpha.decision' } },
        { kind: 'person_invite', name: 'by-the-page' },
        { kind: 'person_role', name: 'by-the-page', role: 'reader' },
        { kind: 'person_remove', name: 'by-the-page' },
      ];
      for (const folder of own.values()) {
        const page = await browser(folder);
        const isOperator = folder.person.role === 'operator';
        assert.equal((await page.get('/v1/hub')).status, isOperator ? 200 : 404, folder.person.name);
        if (folder.person.limits.types !== undefined || folder.person.limits.origins !== undefined) continue;
        for (const order of orders) assert.equal(await page.order(order), isOperator ? 200 : 404, folder.person.name);
        const known = [...orders.map(({ kind }) => kind), 'unhide_notes'];
        for (const [kind, body] of Object.entries(requestsOf('page'))) {
          if (known.includes(kind)) continue;
          assert.equal(await page.order({ kind, ...body }), isOperator ? 400 : 404, `${folder.person.name} ${kind}`);
        }
      }
      const webUiKinds = Object.entries(ADMIN_REQUESTS).flatMap(([kind, { isInWebUi }]) => (isInWebUi ? kind : []));
      assert.deepEqual(webUiKinds, orders.map(({ kind }) => kind).toSpliced(1, 0, 'unhide_notes'));
    });

    it('via HTTP', async () => {
      for (const [at, person] of people.entries()) {
        if (at >= ROLES.length) break;
        const trust = splitTrust(person.machine).trust;
        const ask = (url: string, token?: string, method?: 'POST'): Promise<number> =>
          sendHttpRequest(person.hub.address, url, {
            ...(token !== undefined && { token }),
            trust,
            timeoutMs: 10_000,
            ...(method && { method, body: '{}' }),
          }).then(({ status }) => status);
        for (const token of [person.machine, own.get(person)?.token ?? '']) {
          for (const url of ['/healthz', '/readyz', '/metrics', '/v1/status', '/v1/hello'])
            assert.equal(await ask(url, token), 200, url);
          for (const action of ['client_grant', 'client_approve', 'person_role', 'import', 'stop', 'token_rotate']) {
            assert.equal(await ask(`/v1/control/${action}`, token, 'POST'), 403, action);
          }
        }
        for (const url of ['/metrics', '/v1/status', '/v1/hello', '/v1/entries', '/v1/hub'])
          assert.equal(await ask(url), 401);
      }
    });

    it('via commands', async () => {
      const { stdout } = await ctx(['hub', '--help'], { cwd: '.', env: process.env });
      const known = [...Object.keys(OPERATORS_COMMANDS), ...ON_THE_HUBS_MACHINE, 'address'];
      assert.deepEqual(
        sorted([...namesOf(stdout), ...UNLISTED]),
        sorted(known),
        'a new command of the hub needs a row',
      );
      const three = ROLES.map((role) => people.find(({ name }) => name === `${role}-none`) ?? assert.fail(role));
      for (const person of three) {
        const folder = own.get(person);
        assert.ok(folder);
        const isOperator = person.role === 'operator';
        // Run sequentially, because a token is limited to a few sessions.
        for (const [name, args] of Object.entries(OPERATORS_COMMANDS)) {
          const { code, stderr } = await run(folder, 'hub', name, ...args, '--addr', person.hub.address);
          assert.equal(code === 77 ? 'refused' : 'done', isOperator ? 'done' : 'refused', `${name}: ${stderr}`);
        }
      }
    });

    it('via MCP', async () => {
      const writing = { add_team_entry: 'writer', flag_team_entry: 'writer' } as const;
      const reading = ['get_team_entries', 'recent_team_knowledge', 'search_team_knowledge'];
      // These tools read and change only the project's own files. Their changes are shared like any other new version
      // of an entry.
      const local = ['review_team_knowledge', 'update_team_entry'];
      for (const role of ROLES) {
        const person = people.find(({ name }) => name === `${role}-none`);
        const folder = person && own.get(person);
        assert.ok(folder);
        const agent = await startAgent({ dir: folder.dir, env: folder.person.env });
        const tools = (await agent.tools()).map(({ name }) => name);
        assert.deepEqual(
          sorted(tools),
          sorted([...reading, ...local, ...Object.keys(writing)]),
          'a new tool needs a row',
        );
        const entry = { type: 'task', title: `Tried by ${role}`, share: true };
        const added = await agent.call('add_team_entry', entry);
        assert.equal(added.includes('Shared with the team'), includesRole(role, writing.add_team_entry), added);
        assert.equal((await run(folder, 'connection', 'sync')).code, 0, 'a refused entry is no longer queued');
        const flag = { id: 'alpha.task', flag: 'wrong', reason: 'Tried' };
        const isAllowed = includesRole(role, writing.flag_team_entry);
        const flagged = await (isAllowed
          ? agent.call('flag_team_entry', flag)
          : agent.refusal('flag_team_entry', flag));
        assert.match(flagged, isAllowed ? /Marked as wrong/ : /has the reader role/);
        await agent.close();
      }
    });
  });

  describe('when some entries are flagged, hidden or retracted', () => {
    const hidden = 'alpha.task';
    const takenBack = 'home.decision';
    const flagged = ['alpha.learning', 'beta.task'];
    const syncs = READING['session: sync'];
    const wordOn = (id: string): string => `A word on ${id}`;
    const noteOn = (id: string): string => `A note that goes with ${id}`;
    const inAgent = async <T>({ person, token }: Folder, work: (agent: AgentClient) => Promise<T>): Promise<T> => {
      const agent = await connectAgent(person.hub.address, token);
      return work(agent).finally(() => agent.close());
    };

    before(async () => {
      const mark = (kind: string, id: string, reason = wordOn(id)): Promise<unknown> => {
        const [origin, type] = id.split('.');
        return requestLocalHub(layout().hubs[0].dataDir, 'mark', {
          mark: kind,
          reason,
          of: { origin, type, id },
        });
      };
      for (const id of flagged) await mark('wrong', id);
      for (const id of [hidden, takenBack]) await mark('wrong', id, noteOn(id));
      await mark('hidden', hidden);
      await mark('redacted', takenBack);
      const everywhere = people.flatMap((person) => (person.name.endsWith('-none') ? (own.get(person) ?? []) : []));
      for (const folder of everywhere) {
        await until('each node has the marks', async () => (await syncs?.(folder))?.includes(takenBack) === false);
      }
    });

    for (const [route, find] of Object.entries(READING)) {
      // Operators can open a hidden entry by its sequence number in order to unhide it. Its page lists its mentions.
      const isEntryPage = ['page: each entry by its number', 'page: the mentions of each entry'].includes(route);
      const left = (folder: Folder): readonly string[] =>
        readable(folder).filter((id) => {
          const isOpen = isEntryPage && folder.person.role === 'operator';
          return id !== takenBack && (id !== hidden || isOpen);
        });
      it(`reads via ${route}`, () => table(inTurn, left, find));
    }

    it("sessions and entry pages have only the notes of the entries that they're allowed to read", async () => {
      for (const folder of inTurn()) {
        const opened = await session(folder);
        const { entries } = await opened.syncPage({}).finally(() => opened.close());
        const page = await browser(folder);
        const pages = await Promise.all(ENTRIES.map((_, index) => page.get(`/v1/entries/${index + 1}`)));
        const pageNotes = pages.map(({ body }) => (body as { notes?: unknown }).notes);
        for (const served of [JSON.stringify(entries), JSON.stringify(pageNotes)]) {
          assert.deepEqual(
            flagged.filter((id) => served.includes(wordOn(id))),
            flagged.filter((id) => readable(folder).includes(id)),
          );
          for (const id of [hidden, takenBack]) assert.ok(!served.includes(noteOn(id)), id);
        }
      }
    });

    it('in the web UI, only a writer replies, only where they can read, and "For you" has only what they can read', async () => {
      const targets = ['alpha.decision', 'beta.learning'];
      const everyone = people.map(({ name }) => `@${name}`).join(' ');
      const toReply = (id: string, text: string) => {
        const [origin, type] = id.split('.');
        return { kind: 'reply', to: { origin, type, id }, text };
      };
      for (const folder of own.values()) {
        const { name, role, limits } = folder.person;
        const page = await browser(folder);
        const isWriter = includesRole(role, 'writer');
        for (const id of targets) {
          const isAccepted = (await page.order(toReply(id, `From the page of ${name}`), FOR_YOU_PATH)) === 200;
          assert.equal(isAccepted, isWriter && readable(folder).includes(id), `${name} on ${id}`);
        }
        for (const [kind, body] of Object.entries(requestsOf('page'))) {
          const isAccepted = (await page.order({ kind, ...body }, FOR_YOU_PATH)) === 200;
          const mayListUsers = kind === 'user_names' && isWriter && Object.keys(limits).length === 0;
          assert.equal(
            isAccepted,
            ['mentions_done', 'positions_add'].includes(kind) || mayListUsers,
            `${name} ${kind}`,
          );
        }
        const url = `${page.headers['origin'] ?? ''}${FOR_YOU_PATH}`;
        const headers = { ...page.headers, 'sec-fetch-site': 'cross-site' };
        const body = JSON.stringify(toReply('alpha.decision', 'Forged'));
        assert.equal((await fetch(url, { method: 'POST', headers, body })).status, 401, name);
      }

      const { token } = await registerClient(layout().hubs[0], 'asking', 'asker@desk');
      const asker = await visitPage(layout().hubs[0].address, token);
      for (const id of targets) assert.equal(await asker.order(toReply(id, everyone), FOR_YOU_PATH), 200);
      for (const folder of own.values()) {
        const expected = targets.filter((id) => readable(folder).includes(id));
        const page = await browser(folder);
        const found = await until('the node has the mentions', async () => {
          const { rows } = (await page.get(FOR_YOU_PATH)).body as ForYouList;
          const ids = rows.filter(({ mentions }) => mentions.length > 0).map(({ key }) => key.split('/')[1] ?? '');
          return ids.length >= expected.length && ids;
        });
        assert.deepEqual(found.toSorted(), expected, folder.person.name);
      }
    });

    it('a writer can reply to exactly the entries that they can read, and only their readers get the reply', async () => {
      const replyOn = (id: string): string => `A reply on ${id}`;
      const targets = ['alpha.decision', 'beta.learning'];
      const replies = new Map<number, Folder>();
      for (const folder of own.values()) {
        const opened = await session(folder);
        for (const id of targets) {
          const [origin, type] = id.split('.') as [string, EntryType];
          const reply = await opened.reply({ origin, type, id }, replyOn(id)).catch(() => undefined);
          const isAllowed = includesRole(folder.person.role, 'writer') && readable(folder).includes(id);
          assert.equal(reply !== undefined, isAllowed, `${folder.person.name} on ${id}`);
          if (reply !== undefined) replies.set(reply.sequence, folder);
        }
        await opened.close();
      }

      for (const folder of inTurn()) {
        const expected = targets.filter((id) => readable(folder).includes(id));
        const opened = await session(folder);
        const page = await browser(folder);
        const readSession = async () => (await opened.syncPage({})).entries;
        const readPages = async () =>
          (await Promise.all(ENTRIES.map((_, index) => page.get(`/v1/entries/${index + 1}?notes=all`)))).map(
            ({ body }) => body,
          );
        for (const read of [readSession, readPages]) {
          const found = await until('the node has the replies', async () => {
            const served = JSON.stringify(await read());
            const ids = targets.filter((id) => served.includes(replyOn(id)));
            return ids.length >= expected.length && ids;
          });
          assert.deepEqual(found, expected, folder.person.name);
        }
        await opened.close();
      }

      const [sequence, writer] = [...replies][0] ?? assert.fail('Nobody has replied');
      for (const folder of own.values()) {
        const opened = await session(folder);
        const { notes } = await opened.eraseNote(sequence).catch(() => ({ notes: undefined }));
        await opened.close();
        assert.equal(notes, folder === writer ? 1 : undefined, folder.person.name);
      }
    });

    it("only an operator can erase another user's note, and only one on an entry that they can read", async () => {
      const entryId = 'alpha.convention';
      const request = {
        mark: 'outdated',
        reason: 'To be erased',
        of: { origin: 'alpha', type: 'convention', id: entryId },
      };
      await requestLocalHub(layout().hubs[0].dataDir, 'mark', request);
      const folders = [...own.values()];
      const unlimited = folders.find((folder) => readable(folder).includes(entryId));
      assert.ok(unlimited);
      const sequence = await until('the note has arrived', async () => {
        const opened = await session(unlimited);
        const { entries } = await opened.syncPage({}).finally(() => opened.close());
        return entries.find(({ content }) => content === request.reason)?.sequence;
      });
      for (const folder of folders) {
        const opened = await session(folder);
        const erasing = opened.mark({ mark: 'redacted', reason: '', of: { id: `#${sequence}` } });
        const { notes } = await erasing.catch(() => ({ notes: undefined })).finally(() => opened.close());
        const isAllowed = folder.person.role === 'operator' && readable(folder).includes(entryId);
        assert.equal(notes, isAllowed ? 1 : undefined, folder.person.name);
      }
    });

    it('every hub tool shows agents only the marks they are allowed to read', async () => {
      const tools = ['search_team_knowledge', 'get_team_entries'];
      for (const folder of inTurn()) {
        const said = flagged.filter((id) => readable(folder).includes(id));
        const wordsIn = (text: string): readonly string[] => flagged.filter((id) => text.includes(wordOn(id)));
        await inAgent(folder, async (agent) => {
          assert.deepEqual(
            (await agent.tools()).map(({ name }) => name),
            tools,
            'a new tool needs a row',
          );
          assert.deepEqual(wordsIn(await agent.call('search_team_knowledge', { query: 'marker', limit: 50 })), said);
          const ids = ENTRIES.map(({ id }) => id);
          assert.deepEqual(wordsIn(await agent.call('get_team_entries', { ids })), said);
        });
      }
    });
  });

  repositoryPermissions(layout);
  guidePermissions(layout);
}
