/**
 * Property test: restoring a backup never gives a token, link or account more permissions or a later expiry. Each run
 * makes random access changes, takes a backup,
 * makes more changes, loses data and then restores the backup.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { ROLES } from '../../core/model/protocol/roles';
import { splitTrust } from '../../core/model/protocol/token';
import type { Layout } from './deployments';
import { hubCommand } from './hub-log';
import { type HubProcess, startHub } from './hub-process';
import { tempDir, until } from './processes';
import {
  ignoreRejection,
  probeToken,
  readAuditLines,
  restoreBackup,
  type Restored,
  saveAuditLines,
  Scenario,
  type Token,
} from './restore-scenario';
import { SignInScenario } from './restore-sign-in';
import { scaled } from './scale';
import { SSO_FLAGS } from './sign-in/claims';
import { TestIssuer } from './sign-in/issuer';
import { stolenBackup } from './stolen-backup';

const PROJECTS = ['shop', 'hr'] as const;

/** The target of a change. Each run uses new names, because a removed user's name can't be reused. */
interface Target {
  readonly scenario: Scenario;
  readonly signIn: SignInScenario;
  readonly user: string;
  readonly agent: string;
  readonly entry: { readonly origin: string; readonly id: string };
  readonly role: (typeof ROLES)[number];
  readonly repositoryId: string;
  readonly token: (kind: Token['kind']) => Token;
}

const CHANGES = {
  invite: ({ scenario, user }) => scenario.invite(user),
  join: ({ scenario, token }) => scenario.join(token('invitation')),
  inviteAgent: ({ scenario, agent }) => scenario.inviteAgent(agent),
  replaceRepositoryToken: ({ scenario, entry }) => scenario.inviteRepository(entry.origin),
  registerWithAdminToken: ({ scenario, entry, user }) => scenario.register(entry.origin, { client: `${user}@ci` }),
  registerFromMachine: ({ scenario, entry, token }) =>
    scenario.register(entry.origin, { client_id: token('client').id }, token('machine')),
  revoke: ({ scenario, token }) => scenario.control('client_revoke', { client_id: token('client').id }),
  limitClient: ({ scenario, token, entry }) => scenario.limit(token('client').id, { origins: [entry.origin] }),
  limitUser: ({ scenario, user, entry }) => scenario.limit(user, { origins: [entry.origin] }),
  limitAgent: ({ scenario, agent }) => scenario.limit(agent, { types: ['task'] }),
  liftLimits: ({ scenario, user }) => scenario.limit(user, { all: true }),
  changeRole: ({ scenario, user, role }) => scenario.control('person_role', { name: user, role }),
  removeUser: ({ scenario, user }) => scenario.control('person_remove', { name: user }),
  removeMachine: ({ scenario, user }) => scenario.control('person_remove', { name: user, machine: 'laptop' }),
  rotateAdminToken: ({ scenario }) => scenario.rotateAdminToken(),
  hide: ({ scenario, entry }) => scenario.control('mark', { mark: 'hidden', reason: '', of: entry }),
  show: ({ scenario, entry }) => scenario.control('mark', { mark: 'shown', reason: '', of: entry }),
  redact: ({ scenario, entry }) => scenario.control('mark', { mark: 'redacted', reason: '', of: entry }),
  link: ({ signIn, entry, repositoryId }) => signIn.link(entry.origin, repositoryId),
  unlink: ({ signIn, entry }) => signIn.unlink(entry.origin),
  limitLink: ({ signIn, entry }) => signIn.limitLink(entry.origin),
  startSharingJob: ({ signIn, entry }) => signIn.startJob(entry.origin, 'share'),
  startReadingJob: ({ signIn, entry }) => signIn.startJob(entry.origin, 'read'),
  signIn: ({ signIn, user }) => signIn.enroll(user),
  renew: ({ signIn, user }) => signIn.renew(user),
  linkAccount: ({ signIn, user }) => signIn.linkAccount(user),
  removeSignedInUser: ({ signIn, user }) => signIn.removeSignedInUser(user),
} satisfies Record<string, (target: Target) => Promise<unknown>>;

const step = fc.record({
  change: fc.constantFrom(...(Object.keys(CHANGES) as (keyof typeof CHANGES)[])),
  node: fc.nat(5),
  user: fc.nat(4),
  project: fc.constantFrom(...PROJECTS),
  role: fc.constantFrom(...ROLES),
  token: fc.nat(50),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** The files that survive the data loss. */
const REMAINS = ['audit log', 'audit log with a corrupt line', 'legacy audit logs', 'data directory'] as const;
type Remains = (typeof REMAINS)[number];

interface Setting {
  readonly layout: Layout;
  readonly issuer: TestIssuer;
}

let runs = 0;

async function applySteps(signIn: SignInScenario, hubs: Layout['hubs'], steps: readonly Step[]): Promise<void> {
  const { scenario } = signIn;
  for (const { change, node, user, project, role, token: index } of steps) {
    scenario.hub = hubs[node % hubs.length] ?? hubs[0];
    const token = (kind: Token['kind']): Token => {
      const tokens = scenario.tokens.filter((candidate) => candidate.kind === kind);
      return tokens[index % tokens.length] ?? assert.fail(`no ${kind} token`);
    };
    const entry = { origin: project, id: `entry-${runs}` };
    const names = { user: `user${runs}-${user}`, agent: `agent${runs}`, repositoryId: `${runs}${index % 3}` };
    const target = { scenario, signIn, ...names, entry, role, token };
    await CHANGES[change](target).catch(ignoreRejection);
  }
}

/** Creates a token of every kind, so that most random changes have a token to act on. */
async function populate(signIn: SignInScenario): Promise<void> {
  const { scenario } = signIn;
  for (const project of PROJECTS) await scenario.publish(project, `entry-${runs}`);
  for (const user of [0, 1]) {
    const machine = await scenario.join(await scenario.invite(`user${runs}-${user}`));
    await scenario.register('shop', {}, machine);
    await scenario.invite(`user${runs}-${user}`);
  }
  await scenario.register('hr', { client: `user${runs}-2@ci` });
  await scenario.inviteAgent(`agent${runs}`);
  await signIn.unlink('shop');
  await scenario.inviteRepository('shop');
  await signIn.link('hr', `${runs}0`);
  await signIn.startJob('hr', 'share');
  await scenario.register('shop', {}, await signIn.enroll(`user${runs}-3`));
}

/** Converts audit log lines to the legacy format, which has no recovery records. */
const toLegacy = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => !/"event":"\w+_state"/.test(line)).map((line) => line.replace(/,"recorded":\d+/, ''));

function saveAuditLogs(remains: Remains, hubs: Layout['hubs'], hub: HubProcess, pick: number): readonly string[] {
  if (remains === 'legacy audit logs') return hubs.map((node) => saveAuditLines(toLegacy(readAuditLines(node))));
  const lines = readAuditLines(hub);
  if (remains !== 'audit log with a corrupt line') return [saveAuditLines(lines)];
  const recent = lines.filter((line) => line.includes('"access_state"')).slice(-15);
  const corrupt = recent[pick % recent.length];
  return [saveAuditLines(lines.map((line) => (line === corrupt ? line.slice(0, 80) : line)))];
}

/** Starts a hub from a backup. If the backup came from a database, it is restored into a database. */
async function startRestored(
  dataDir: string,
  { backupFlags: [, urlFile] }: Layout,
  args: readonly string[],
): Promise<HubProcess> {
  if (urlFile === undefined) return startHub({ dataDir, args });
  const url = new URL(fs.readFileSync(urlFile, 'utf8').trim());
  url.searchParams.set('schema', `restored_${runs}`);
  const file = path.join(path.dirname(dataDir), 'database.url');
  fs.writeFileSync(file, url.href, { mode: 0o600 });
  const moved = await hubCommand(dataDir, 'move', '--engine-url-file', file);
  assert.equal(moved.code, 0, moved.stderr);
  return startHub({ dataDir, args: ['--engine', 'postgres', '--engine-url-file', file, ...args] });
}

function copyDataDirectory({ dataDir }: HubProcess): string {
  const copy = path.join(tempDir('ctx-surviving'), 'data');
  const filter = (file: string): boolean => !/hub\.(lock|json)$|page-index|\.tmp/.test(path.basename(file));
  fs.mkdirSync(copy, { mode: 0o700 });
  fs.cpSync(dataDir, copy, { recursive: true, filter });
  return copy;
}

/** Probes a few tokens at a time, because a hub limits the number of unauthenticated connections. */
async function probeAll(hub: HubProcess, { tokens }: Scenario): Promise<readonly (readonly string[])[]> {
  const abilities: (readonly string[])[] = [];
  for (let start = 0; start < tokens.length; start += 8) {
    abilities.push(...(await Promise.all(tokens.slice(start, start + 8).map((token) => probeToken(hub, token)))));
  }
  return abilities;
}

const getSsoFlags = ({ url }: TestIssuer): readonly string[] => ['--sso-issuer', url, ...SSO_FLAGS];

/** An entry that was hidden in the backup stays hidden, so only the other abilities must survive. */
const withoutReads = (abilities: readonly string[]) => abilities.filter((ability) => !ability.startsWith('read '));

async function checkExpiries(original: HubProcess, restored: HubProcess, remains: Remains): Promise<void> {
  const [before, after] = await Promise.all([original, restored].map((hub) => new Scenario(hub).listExpiries()));
  for (const [machine, expiry] of after ?? []) {
    // A machine that the original hub doesn't have is caught by its token.
    const originalExpiry = before?.get(machine) ?? expiry;
    assert.ok(expiry <= originalExpiry, `${machine} expires at ${expiry} instead of ${originalExpiry}`);
    if (remains === 'audit log') assert.equal(expiry, originalExpiry, `${machine} lost a renewal`);
  }
}

async function checkGrants(signIn: SignInScenario, restored: HubProcess, remains: Remains, { redo }: Restored) {
  for (const { kind, label, probe } of signIn.grants) {
    const [was, is] = await Promise.all([probe(signIn.scenario.hub), probe(restored)]);
    assert.deepEqual(
      is.filter((ability) => !was.includes(ability)),
      [],
      `${label} can do more after the restore`,
    );
    if (remains === 'audit log') assert.deepEqual(withoutReads(is), withoutReads(was), `${label} stopped working`);
    if (was.length > 0 && is.length === 0)
      assert.ok(
        redo.some(({ code }) => code === kind),
        `the restore didn't report the lost ${label}`,
      );
  }
}

async function check(
  { layout, issuer }: Setting,
  remains: Remains,
  before: Step[],
  after: Step[],
  pick: number,
): Promise<void> {
  runs++;
  const { hubs, backupFlags } = layout;
  const hub = hubs[pick % hubs.length] ?? hubs[0];
  const scenario = new Scenario(hub);
  const signIn = new SignInScenario(scenario, issuer);
  await populate(signIn);
  await applySteps(signIn, hubs, before);
  const backup = await scenario.backUp(backupFlags);
  const inBackup = new Set(scenario.tokens.filter(({ kind }) => kind !== 'admin' && kind !== 'job'));
  await applySteps(signIn, hubs, after);
  // Make one last change through this node, to guarantee that the node has applied all earlier changes.
  scenario.hub = hub;
  await scenario.invite(`last${runs}`);

  // With PostgreSQL, the only useful file in the hub's data directory is the audit log.
  const survives = remains === 'data directory' && backupFlags.length === 0;
  const { dataDir, redo } = survives
    ? await restoreBackup(backup, [], copyDataDirectory(hub))
    : await restoreBackup(backup, saveAuditLogs(remains, hubs, hub, pick));
  const restored = await startRestored(dataDir, layout, getSsoFlags(issuer));
  try {
    await checkExpiries(hub, restored, remains);
    const [beforeLoss, afterRestore] = await Promise.all([probeAll(hub, scenario), probeAll(restored, scenario)]);
    for (const [index, token] of scenario.tokens.entries()) {
      const was = beforeLoss[index] ?? [];
      const is = afterRestore[index] ?? [];
      // Hubs on PostgreSQL take a moment to notice that the admin token was rotated.
      const allowed = token.kind === 'admin' && !survives ? [] : was;
      const gained = is.filter((ability) => !allowed.includes(ability));
      assert.deepEqual(gained, [], `token ${token.label} can do more after the restore`);
      if (remains === 'audit log' && inBackup.has(token))
        assert.deepEqual(withoutReads(is), withoutReads(was), `token ${token.label} stopped working`);
      // A restore ends every job, and the next one signs in again.
      if (token.kind !== 'admin' && token.kind !== 'job' && was.length > 0 && is.length === 0) {
        assert.ok(
          redo.some(({ code }) => /^(client|repository|agent|machine)_token$|^invitation$/.test(code)),
          `the restore didn't report the lost token ${token.label}`,
        );
      }
    }
    await checkGrants(signIn, restored, remains, { dataDir, redo });
  } finally {
    await restored.kill9();
  }
  const audit = hubs.flatMap(readAuditLines).join('\n');
  assert.doesNotMatch(audit, /[0-9a-f]{64}/, 'the audit log has a secret or a digest');
  for (const { text } of scenario.tokens) assert.ok(!audit.includes(splitTrust(text).token));
}

export function restoreProperty(layout: () => Layout): void {
  let issuer: TestIssuer;
  before(async () => {
    issuer = await TestIssuer.start();
    await layout().restart(getSsoFlags(issuer));
    // Until the nodes have found each other, none of them knows that the others support sign-in.
    for (const [index, hub] of layout().hubs.entries()) {
      const signIn = new SignInScenario(new Scenario(hub), issuer);
      await until('the hub accepts sign-ins', () => signIn.enroll(`first${index}`).catch(() => undefined));
    }
  });
  after(() => (issuer as TestIssuer | undefined)?.close());

  stolenBackup(layout);

  for (const [index, remains] of REMAINS.entries()) {
    it(`no token, link or account can do more after a restore with the ${remains}`, async function () {
      this.timeout(scaled(180_000, 1_800_000));
      const steps = (minLength: number) => fc.array(step, { minLength, maxLength: minLength * 2, size: 'max' });
      const property = fc.property(steps(3), steps(12), fc.nat(100), (before, after, pick) =>
        check({ layout: layout(), issuer }, remains, before, after, pick),
      );
      const seed = (fc.readConfigureGlobal().seed ?? 1) * REMAINS.length + index;
      await fc.assert(property, { seed, numRuns: scaled(1, 15), endOnFailure: true, plugins: [fc.unbiased()] });
    });
  }
}
