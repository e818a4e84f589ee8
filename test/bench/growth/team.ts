/** Builds a team's hub of a given size, on which the user Ada has a project and hasn't read anything. */

import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../../core/base/get-at';
import { MAX_BATCH_ENTRIES } from '../../../core/base/limits';
import { type HubSession, openSession } from '../../../core/client/transport/hub-session';
import type { EntryName, PublishedEntry, StoredEntry } from '../../../core/model/entry/entry';
import { getTitle } from '../../../core/model/entry/entry';
import { commit } from '../../support/git';
import { logEntries } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { type Folder, joinTeam, startProject } from '../../support/team';
import { formatDecisions, loadTexts } from '../groups/texts';

export const USUAL_SIZE = { entries: 1_000, versions: 300, replies: 500, mentions: 50, projects: 10 };
export type Size = typeof USUAL_SIZE;

/** One in this many entries is in Ada's project. */
const OWN_SHARE = 20;
/** One in this many versions is of the busy entry. */
const BUSY_VERSION_SHARE = 10;
/** One in this many replies is on the busy entry, and as many are on Ada's entries. */
const BUSY_REPLY_SHARE = 5;
const REPLIES_IN_FLIGHT = 16;
const HUB_ARGS = ['--no-rate-limit'];
const MENTION = '@ada, does this apply to the shop?';

export const BUSY_TITLE = 'Quarantine flaky deployments';

export const texts = loadTexts();

export class Team {
  private constructor(
    public hub: HubProcess,
    /** Ada's project. */
    readonly shop: Folder,
    /** The entry with the most versions and replies. */
    readonly busyEntry: StoredEntry,
    /** Another user's. */
    readonly token: string,
  ) {}

  /** Ada's project hasn't synced the other projects' entries yet. */
  static async start(size: Size): Promise<Team> {
    const hub = await startHub({ args: HUB_ARGS });
    try {
      const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
      const ownCount = size.entries / OWN_SHARE;
      const decisions = formatDecisions(size.entries - ownCount, ownCount);
      fs.writeFileSync(path.join(shop.cwd, '.context/DECISIONS.md'), `# Decisions\n\n${decisions.join('')}`);
      commit(shop);
      await shop.print('share', '--type', 'decision');

      await publishEntries(hub, { ...size, entries: size.entries - ownCount });
      const entries = logEntries(hub.dataDir);
      const busyEntry = entries.findLast(({ content }) => content.startsWith(BUSY_TITLE));
      if (busyEntry === undefined) throw new Error("The hub doesn't have the busy entry.");
      const { token } = await registerClient(hub, 'project-0', 'bob@desk');
      const team = new Team(hub, shop, busyEntry, token);
      await team.asTeammate((session) => addReplies(session, entries, busyEntry, size));
      return team;
    } catch (error) {
      await hub.stop();
      throw error;
    }
  }

  get hubPid(): number {
    return this.hub.process.process.pid ?? 0;
  }

  /** Starts the hub after it was stopped. */
  async startHub(): Promise<void> {
    const { dataDir, port } = this.hub;
    this.hub = await startHub({ dataDir, args: [...HUB_ARGS, '--port', String(port)] });
  }

  async asTeammate<T>(work: (session: HubSession) => Promise<T>): Promise<T> {
    const session = await openSession({ address: this.hub.address, token: this.token });
    return work(session).finally(() => session.close());
  }

  /** Has a teammate share an entry, so that no answer can come from a cache of the previous one. */
  receive(content: string): Promise<void> {
    return this.asTeammate((session) => publish(session, [createEntry(crypto.randomUUID(), 'learning', content)]));
  }
}

export function createEntry(id: string, type: PublishedEntry['type'], content: string): PublishedEntry {
  return { id, type, content, timestamp: new Date().toISOString(), allow_secret: true };
}

export async function publish(session: HubSession, entries: readonly PublishedEntry[]): Promise<void> {
  for (let start = 0; start < entries.length; start += MAX_BATCH_ENTRIES) {
    const results = await session.publish(entries.slice(start, start + MAX_BATCH_ENTRIES));
    const rejection = results.find((result) => !('sequence' in result));
    if (rejection !== undefined) throw new Error(`The hub rejected an entry: ${JSON.stringify(rejection)}`);
  }
}

/** Half of the mentions are in these entries. The first entry is the busy one. */
async function publishEntries(hub: HubProcess, size: Size): Promise<void> {
  const mentionSpacing = Math.floor(size.entries / (size.mentions / 2));
  const newestVersions = Array.from({ length: size.entries }, (_, index) => {
    const { type, content } = texts.entryAt(index);
    if (index === 0) return createEntry('entry-0', 'decision', `${BUSY_TITLE}\n\n${content}`);
    return createEntry(`entry-${index}`, type, index % mentionSpacing === 1 ? `${content}\n\n${MENTION}` : content);
  });
  const entriesByProject = Array.from({ length: size.projects }, (_, project) =>
    newestVersions.filter((_entry, index) => index % size.projects === project),
  );

  for (let version = 0; version < size.versions; version++) {
    const index = version % BUSY_VERSION_SHARE === 0 ? 0 : version % size.entries;
    const { id, type, content } = getAt(newestVersions, index);
    const edit = `${content.replace(/\n\nRevision \d+\.$/, '')}\n\nRevision ${version}.`;
    const entry = { ...createEntry(`version-${version}`, type, edit), supersedes: id };
    newestVersions[index] = entry;
    getAt(entriesByProject, index % size.projects).push(entry);
  }

  for (const [project, entries] of entriesByProject.entries()) {
    const { token } = await registerClient(hub, `project-${project}`, `user-${project}@desk`);
    const session = await openSession({ address: hub.address, token });
    await publish(session, entries).finally(() => session.close());
  }
}

/** The other half of the mentions are in additional replies. */
async function addReplies(
  session: HubSession,
  entries: readonly StoredEntry[],
  busyEntry: StoredEntry,
  size: Size,
): Promise<void> {
  const replacedIds = new Set(entries.map(({ supersedes }) => supersedes));
  const ownEntries = entries.filter(({ origin }) => origin === 'shop');
  const otherEntries = entries.filter(({ origin, id }) => origin !== 'shop' && !replacedIds.has(id));
  const replies: { to: EntryName; text: string }[] = [];
  for (let index = 0; index < size.replies; index++) {
    const round = Math.floor(index / BUSY_REPLY_SHARE);
    const targets = [busyEntry, getAt(ownEntries, round % ownEntries.length)];
    const to = targets[index % BUSY_REPLY_SHARE] ?? getAt(otherEntries, (index * 7) % otherEntries.length);
    replies.push({ to, text: `See also part ${index}: ${getTitle(texts.entryAt(index).content)}` });
  }
  for (let index = 0; index < size.mentions / 2; index++)
    replies.push({ to: getAt(otherEntries, (index * 11) % otherEntries.length), text: `${MENTION} (${index})` });

  for (let start = 0; start < replies.length; start += REPLIES_IN_FLIGHT) {
    const sending = replies
      .slice(start, start + REPLIES_IN_FLIGHT)
      .map(({ to: { origin, type, id }, text }) => session.reply({ origin, type, id }, text, 'markdown'));
    await Promise.all(sending);
  }
}
