/**
 * Users whom an operator promotes, demotes, limits and removes while the database goes back in time. After a loss, each
 * has only the permissions that both the database's copy and the audit log give them, until an operator changes that.
 */

import { isDeepStrictEqual } from 'node:util';
import { until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { probeToken, Scenario, type Token } from '../../support/restore-scenario';
import type { Random } from '../simulation/random';
import { expectThat } from './violation';
import type { World } from './world';

/** Each role includes those before it. */
const ROLES = ['reader', 'writer', 'operator'] as const;
/** Everyone may read the first project's entry. A read limit takes away the second's. */
const PROJECTS = ['lobby', 'vault'] as const;
const MEMBER_COUNT = 4;

/** What `probeToken` must find for each user who may still connect. */
export type Access = ReadonlyMap<string, readonly string[]>;

const listPermissions = (role: (typeof ROLES)[number], isLimited: boolean): string[] => [
  ...ROLES.slice(0, ROLES.indexOf(role) + 1).map((name) => `role ${name}`),
  ...PROJECTS.slice(0, isLimited ? 1 : 2).map((project) => `read ${project}/note`),
];

export class Members {
  access: Access = new Map();
  private readonly tokens = new Map<string, Token>();

  constructor(
    private readonly world: World,
    private readonly random: Random,
  ) {}

  async setUp(): Promise<void> {
    for (const project of PROJECTS) await new Scenario(this.world.hub.first).publish(project, 'note');
    await this.change();
  }

  /** Invites users until there are enough, and then changes each one's role or limit, or removes them. */
  async change(): Promise<void> {
    while (this.access.size < MEMBER_COUNT) await this.invite();
    const access = new Map(this.access);
    for (const name of this.access.keys()) {
      if (this.random.chance(0.2)) {
        succeeded(await this.world.operate('remove', name));
        access.delete(name);
        continue;
      }
      const role = this.random.pick(ROLES);
      const isLimited = this.random.chance(0.5);
      const limit = isLimited ? ['--origins', PROJECTS[0]] : ['--all'];
      succeeded(await this.world.operate('role', name, role));
      succeeded(await this.world.operate('client', 'grant', name, ...limit));
      access.set(name, listPermissions(role, isLimited));
    }
    this.access = access;
  }

  /** @param logged as of the audit log's end, or undefined without an audit log */
  goBack(copied: Access, logged: Access = copied): void {
    const access = new Map<string, readonly string[]>();
    for (const [name, permissions] of copied) {
      const kept = permissions.filter((permission) => logged.get(name)?.includes(permission));
      if (kept.length > 0) access.set(name, kept);
    }
    this.access = access;
  }

  async check(): Promise<void> {
    const { first, nodes } = this.world.hub;
    for (const [name, token] of this.tokens) {
      const expected = this.access.get(name) ?? [];
      const probe = async (node: typeof first) =>
        (await probeToken(node, token)).filter((permission) => !/^read (?:shop|web)\//.test(permission));

      const found = await probe(first);
      const detail = `${name} has [${found.join(', ')}] instead of [${expected.join(', ')}]`;
      const isIncluded = (list: readonly string[], other: readonly string[]) =>
        list.every((item) => other.includes(item));
      expectThat(isIncluded(found, expected), '8: a user has access again that was taken away', detail);
      expectThat(isIncluded(expected, found), "8: an operator's change was undone", detail);
      for (const node of nodes.slice(1))
        await until(`every hub agrees on ${name}`, async () => isDeepStrictEqual(await probe(node), found));
    }
  }

  private async invite(): Promise<void> {
    const name = `member-${this.tokens.size + 1}`;
    const scenario = new Scenario(this.world.hub.first);
    const machine = await scenario.join(await scenario.invite(name, 'writer'));
    this.tokens.set(name, await scenario.register('desk', {}, machine));
    this.access = new Map([...this.access, [name, listPermissions('writer', false)]]);
    this.world.transcript.push(`${name} joins`);
  }
}
