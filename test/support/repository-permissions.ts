/** The rows of the permissions table (T24) that keep a repository token's entries trustworthy. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import type { AdoptionReport } from '../../core/model/protocol/adoption-api';
import type { AuditLine, ClientInfo, PersonInfo } from '../../core/model/protocol/responses';
import type { Role } from '../../core/model/protocol/roles';
import { createAdoption, createAdoptionEntry, createException } from './adoption-entries';
import type { Layout } from './deployments';
import { git } from './git';
import { type Finished, tempDir, until, userEnv } from './processes';
import { type Message, rawSession, upgradeStatus } from './raw-session';
import { runCommand } from './run-command';

/** A Git repository on a machine of its own. */
interface Checkout {
  readonly dir: string;
  readonly env: NodeJS.ProcessEnv;
}

const run = ({ dir, env }: Checkout, ...args: readonly string[]): Promise<Finished> =>
  runCommand(args, { cwd: dir, env });

async function succeed(checkout: Checkout, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(checkout, ...args);
  assert.equal(code, 0, stderr);
  return stdout;
}

function createCheckout(name: string): Checkout {
  const home = tempDir('ctx-machine');
  const dir = path.join(home, name);
  fs.mkdirSync(path.join(dir, '.context', 'rules'), { recursive: true });
  git(dir, 'init', '-q');
  return { dir, env: userEnv(home) };
}

function writeRule({ dir }: Checkout, name: string, title: string): void {
  fs.writeFileSync(path.join(dir, '.context', 'rules', `${name}.md`), `# ${title}\n`);
}

const errorCode = (response: Message): string | undefined => (response['error'] as { code: string } | undefined)?.code;
const tokenOf = (line: string): string => line.slice(line.indexOf('/') + 1);

export function repositoryPermissions(layout: () => Layout): void {
  const hub = () => layout().hubs[0];
  const control = async <T>(action: string, parameters: object = {}): Promise<T> =>
    (await requestLocalHub(hub().dataDir, action, parameters)) as T;
  const invite = async (name: string, role?: Role): Promise<string> =>
    (await control<{ line: string }>('person_invite', { name, role })).line;

  async function send(token: string, request: Message): Promise<Message> {
    const session = await rawSession(hub().address, token);
    return session.ask({ ...request, request: 1 }).finally(() => session.ws.terminate());
  }

  async function join(name: string, role: Role, project = name): Promise<Checkout & { readonly token: string }> {
    const checkout = createCheckout(project);
    await succeed(checkout, 'join', await invite(name, role));
    const [joined] = await readJoinedHubs(checkout.env);
    assert.ok(joined);
    return { ...checkout, token: joined.token };
  }

  /** Commits the checkout, and runs the share job in a fresh clone. */
  async function merge(source: Checkout, line: string): Promise<void> {
    git(source, 'add', '-A');
    git(source, 'commit', '-qm', 'Merge', '--allow-empty');
    const home = tempDir('ctx-job');
    git(home, 'clone', '-q', source.dir, 'clone');
    const job = { dir: path.join(home, 'clone'), env: userEnv(home) };
    await succeed(job, 'join', line);
    await succeed(job, 'share', '--merged');
  }

  const assertWorks = async (token: string): Promise<void> =>
    assert.equal(await upgradeStatus(hub().address, { token }), 101);

  describe('repository tokens', () => {
    let operator: Awaited<ReturnType<typeof join>>;
    before(async () => {
      operator = await join('pat', 'operator');
    });

    it('the admin token cannot register under their names', async () => {
      const token = tokenOf(await invite('repository@@vault'));
      for (const [project, client] of [
        ['vault', 'repository@@vault'],
        ['vault', 'repository@vault'],
        ['vault', 'repository@@vault.'],
        ['other', 'repository@@vault'],
        ['no-token-yet', 'repository@@no-token-yet'],
      ]) {
        assert.equal(errorCode(await send(hub().adminToken, { kind: 'register', project, client })), 'forbidden');
      }
      await assertWorks(token);
    });

    it('the admin token cannot create, rotate or revoke one, or become an operator', async () => {
      // This client takes on the operator role when its name is invited.
      const early = await send(hub().adminToken, { kind: 'register', project: 'early', client: 'kim@desk' });
      await invite('kim', 'operator');
      await invite('lee', 'writer');
      const token = tokenOf(await invite('repository@@vault'));
      const { clients } = await control<{ clients: readonly ClientInfo[] }>('client_list');
      const client_id = clients.findLast(({ client }) => client === 'repository@@vault')?.client_id;
      for (const request of [
        { kind: 'person_invite', name: 'repository@@vault' },
        { kind: 'client_revoke', client_id },
        { kind: 'person_remove', name: 'repository@@vault' },
        { kind: 'person_remove', name: 'repository', machine: '@vault' },
        { kind: 'person_invite', name: 'mallory', role: 'operator' },
        { kind: 'person_invite', name: 'kim' },
        { kind: 'person_invite', name: 'kim', role: 'reader' },
        { kind: 'person_role', name: 'lee', role: 'operator' },
      ]) {
        for (const credential of [hub().adminToken, String(early['token'])]) {
          assert.equal(errorCode(await send(credential, request)), 'forbidden', JSON.stringify(request));
        }
      }
      await assertWorks(token);
    });

    it('an operator creates and revokes one from their own machine, with an audit record', async () => {
      const created = await succeed(operator, 'hub', 'invite', '--repository', 'PaymentService', '--json');
      const { project, line } = JSON.parse(created) as Record<'project' | 'line', string>;
      assert.equal(project, 'paymentservice');
      await assertWorks(tokenOf(line));
      const { lines } = await control<{ lines: readonly AuditLine[] }>('audit', { person: 'pat' });
      assert.ok(lines.some(({ event, client }) => event === 'register' && client === 'repository@@paymentservice'));
      assert.match(await succeed(operator, 'connection', 'register', '--project', 'PaymentService'), /paymentservice/);
      for (const command of [['people'], ['client', 'list'], ['audit']]) {
        const text = await succeed(operator, 'hub', ...command);
        assert.match(text, /the repository/);
        assert.doesNotMatch(text, /@@/);
      }
      const removal = await succeed(operator, 'hub', 'remove', '--repository', 'PaymentService');
      assert.match(removal, /^Removed the repository paymentservice\./);
      assert.equal(await upgradeStatus(hub().address, { token: tokenOf(line) }), 401);
    });

    it('a writer cannot create one, nor can an operator who cannot read the project', async () => {
      const writer = await join('wes', 'writer');
      const limited = await join('lou', 'operator');
      await control('client_grant', { client_id: 'lou', origins: ['mill'] });
      const create = async ({ token }: typeof writer, project: string) =>
        errorCode(await send(token, { kind: 'person_invite', name: `repository@@${project}` }));
      assert.equal(await create(writer, 'mill'), 'forbidden');
      assert.equal(await create(limited, 'vault'), 'forbidden');
      assert.equal(await create(limited, 'mill'), undefined);
    });

    it('an operator can connect 40 new projects in a day, but a writer only 20', async () => {
      const countRegistered = async (name: string, role: Role): Promise<number> => {
        const session = await rawSession(hub().address, (await join(name, role)).token);
        let count = 0;
        for (; count < 40; count++) {
          const response = await session.ask({ kind: 'register', request: count, project: `${name}-${count}` });
          if (errorCode(response) !== undefined) break;
        }
        session.ws.terminate();
        return count;
      };
      assert.deepEqual([await countRegistered('ola', 'operator'), await countRegistered('wim', 'writer')], [40, 20]);
    });

    it('a failed invitation changes nothing', async () => {
      const token = tokenOf(await invite('repository@@vault'));
      fs.writeFileSync(path.join(operator.dir, 'team.csv'), 'repository@@vault\n');
      for (const args of [
        ['repository@@vault'],
        ['repository@vault', '--json'],
        ['repository@@vault', '--agent'],
        ['--from', 'team.csv'],
        ['--repository', 'acme/vault'],
        ['--repository', 'vault', '--address', 'not an address'],
        ['nobody', '--address', 'not an address'],
      ]) {
        assert.notEqual((await run(operator, 'hub', 'invite', ...args)).code, 0, args.join(' '));
      }
      assert.equal(
        errorCode(await send(operator.token, { kind: 'person_invite', name: 'repository@vault' })),
        'invalid',
      );
      const asUser = { kind: 'person_invite', name: 'repository@@vault', role: 'reader' };
      assert.equal(errorCode(await send(operator.token, asUser)), 'invalid');
      await assertWorks(token);
      const { people } = await control<{ people: readonly PersonInfo[] }>('person_list');
      assert.ok(people.every(({ name }) => name !== 'nobody'));
    });

    it('a retracted draft does not block a merged rule, and its text is not published again', async () => {
      const author = await join('dee', 'writer', 'standards');
      const source = createCheckout('standards');
      const line = await invite('repository@@standards');
      await succeed(author, 'connection', 'register');
      const drafts = { one: ['Draft'], two: ['Draft', 'Edit'], first: ['Leak'], later: ['Draft', 'Leak'] };
      for (const [name, titles] of Object.entries(drafts)) {
        for (const title of titles) {
          writeRule(author, name, `${title} ${name}`);
          await succeed(author, 'share', '--id', `rule:${name}`);
        }
        await succeed(author, 'retract', `rule:${name}`);
        writeRule(source, name, titles.includes('Leak') ? `Leak ${name}` : `Merged ${name}`);
      }
      await merge(source, line);
      const follower = await join('fay', 'reader');
      await until(
        'the node has the rules',
        async () => (await run(follower, 'rules', 'follow', 'standards')).code === 0,
      );
      const followed = fs.readFileSync(path.join(follower.dir, '.context', 'followed', 'standards.md'), 'utf8');
      assert.deepEqual([...new Set(followed.match(/Merged \w+|Leak|Draft/g))], ['Merged one', 'Merged two']);
    });

    it("a working copy does not change a job's adoption report", async () => {
      const source = createCheckout('base');
      writeRule(source, 'utc', 'Use UTC');
      await merge(source, await invite('repository@@base'));
      const shop = await join('sam', 'writer', 'shop');
      await until('the node has the rules', async () => (await run(shop, 'rules', 'follow', 'base')).code === 0);
      await merge(shop, await invite('repository@@shop'));
      const readReport = async () => {
        const { sources } = JSON.parse(await succeed(shop, 'rules', 'adoption', 'base', '--json')) as AdoptionReport;
        return sources[0]?.projects;
      };
      const before = await until('the node has the report', async () => {
        const projects = await readReport();
        return projects?.[0]?.reviewed === true ? projects : undefined;
      });
      const { token } = await send(shop.token, { kind: 'register', project: 'shop' });
      const exceptions = [createException('utc', 'Not from the job')];
      const entry = createAdoptionEntry('shop', createAdoption('base', [], { exceptions }));
      const entries = ['base', 'other'].map((key) => ({ ...entry, id: `adoption:${key}:${'1'.repeat(16)}` }));
      const { results } = await send(String(token), { kind: 'publish', entries });
      assert.deepEqual((results as readonly Message[]).map(errorCode), [undefined, undefined]);
      assert.deepEqual(await readReport(), before);
    });
  });
}
