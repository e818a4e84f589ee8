/**
 * Holds back entries from the share job (the CI job that publishes a repository's entries) if they contain a line that
 * was erased or hidden. The job is told a name for the hold, with which an operator can release it.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { isAdoptionEntry } from '../../../core/model/entry/adoption-id';
import { entryKey, type PublishedEntry } from '../../../core/model/entry/entry';
import { isRuleVersion } from '../../../core/model/entry/rule-id';
import { JOB_TOOL } from '../../../core/model/entry/stage';
import { findCoveringHide } from '../../engine/later-versions';
import { storeHashes } from '../../engine/remember-lines';
import { parseStoredEntry } from '../../store/log-reader';
import type { Candidate, JobEntry } from '../../withholding/candidate';
import { listComparableLines } from '../../withholding/comparable-lines';
import { listHashGroups } from '../../withholding/erased-hashes';
import { askGate } from '../../withholding/gate';
import { WithheldText, type WithheldVersion } from '../../withholding/withheld-text';
import type { ClientIdentity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';

const DIGEST_LENGTH = 10;

/**
 * Creates and checks the names of a project's holds, which have the form `job-<digest of the lines>-<signature>`. The
 * hub doesn't store held text, so only the signature shows that a name is genuine. Names change with each erasure, so
 * that an earlier release doesn't apply to newly erased text.
 */
async function createHoldNames({ engine, lines }: HubContext, project: string) {
  const hashingKeys = listHashGroups(engine.clients.table, project).map(({ key }) => key);
  const { marks } = await lines.count(project);
  const sign = (text: string): string =>
    sha256Hex([...hashingKeys.sort(), marks, text].join('\n')).slice(0, DIGEST_LENGTH);
  const format = (digest: string): string => `job-${digest}-${sign(digest)}`;
  return {
    create: (erasedLines: readonly string[]): string => format(sign(erasedLines.join('\n'))),
    isGenuine: (name: string): boolean => hashingKeys.length > 0 && name === format(name.split('-')[1] ?? ''),
  };
}

async function listWithheldVersions({ lines, hiddenEntries }: HubContext, project: string) {
  const counts = await lines.count(project);
  const versions: WithheldVersion[] = [];
  if (counts.marks === 0) return versions;
  for await (const line of lines.listVersions(project, counts)) {
    if (!hiddenEntries.keys.has(entryKey(line))) continue;
    versions.push({ id: line.id, sequence: line.sequence, hiddenContent: parseStoredEntry(line).content.trim() });
  }
  return versions;
}

/** Returns those of the `asked` lines that readers can see anyway, because a version that isn't withheld has them. */
async function findReadable({ lines, hiddenEntries }: HubContext, project: string, asked: ReadonlySet<string>) {
  const readable = new Set<string>();
  for await (const version of lines.listVersions(project, await lines.count(project))) {
    if (hiddenEntries.keys.has(entryKey(version))) continue;
    for (const line of listComparableLines(parseStoredEntry(version).content)) if (asked.has(line)) readable.add(line);
  }
  return readable;
}

/** Whether the share job sent this entry. A repository's token counts even without `tool`, which any client can leave out. */
export const isFromJob = ({ credential }: ClientIdentity, { meta }: Pick<PublishedEntry, 'meta'>): boolean =>
  credential === 'repository' || meta?.tool?.startsWith(JOB_TOOL) === true;

/** @param nameHold is needed only for a hold that the job is told about */
function toJobCandidate(
  { hiddenEntries }: HubContext,
  project: string,
  entry: PublishedEntry,
  withheld: WithheldText,
  staysHidden: boolean,
  nameHold: JobEntry['nameHold'] = () => '',
): Candidate {
  return {
    kind: 'job entry',
    source: { text: entry.content, isRule: isRuleVersion(entry) },
    nameHold,
    exemptions: {
      isReleased: (name) => withheld.erased.has(`release ${name}`),
      leavesSecretsToSender: true,
      staysHidden,
      isAdoptionReport: isAdoptionEntry(entry),
      isDuplicate: hiddenEntries.keys.has(entryKey({ origin: project, id: entry.id })),
    },
  };
}

export interface JobVerdicts {
  /** A rejection for each entry that must wait for an operator. */
  readonly holds: Map<PublishedEntry, HubError>;
  /** The entries that go out only because an operator has released them. */
  readonly releasedIds: Set<string>;
}

/**
 * Asks the gate about the job's entries. It checks twice: first as if no withheld line were
 * readable elsewhere, which is fast, and then again for the suspects, after looking up which lines are.
 */
export async function findJobHolds(
  context: HubContext,
  project: string,
  entries: readonly PublishedEntry[],
): Promise<JobVerdicts> {
  const { engine } = context;
  const verdicts: JobVerdicts = { holds: new Map(), releasedIds: new Set() };
  await engine.catchUp();

  const groups = listHashGroups(engine.clients.table, project);
  const versions = await listWithheldVersions(context, project);
  const facts = { groups, versions, guideHolds: context.listGuideHolds(project) };
  const allWithheld = new WithheldText({ ...facts, isReadable: () => false });
  if (allWithheld.isEmpty) return verdicts;

  const suspects = entries.filter(
    (entry) => askGate(toJobCandidate(context, project, entry, allWithheld, false), allWithheld).hold !== undefined,
  );
  if (suspects.length === 0) return verdicts;

  // Reading all versions is slow, and is needed only now.
  const readable = await findReadable(
    context,
    project,
    new Set(suspects.flatMap(({ content }) => listComparableLines(content))),
  );
  // Signing the names needs a hash group's key. A project whose lines were only hidden has no group, so create one.
  if (groups.length === 0) await storeHashes(engine, project, 'operator', []).catch(onHubError(() => undefined));
  const names = await createHoldNames(context, project);

  const withheld = new WithheldText({ ...facts, isReadable: (line) => readable.has(line) });
  for (const entry of suspects) {
    const hide = await findCoveringHide(engine, context.hiddenEntries, { ...entry, origin: project });
    const candidate = toJobCandidate(context, project, entry, withheld, hide !== undefined, names.create);
    const { hold, isReleased } = askGate(candidate, withheld);
    if (isReleased === true) verdicts.releasedIds.add(entry.id);
    if (hold === undefined) continue;
    const message = `${hold.message} Remove that text, or ask an operator to release it with "ctx hub mirror --allow ${project}/${hold.releaseKey}". Then run the job again.`;
    verdicts.holds.set(entry, new HubError('invalid', message));
  }
  return verdicts;
}

/**
 * Lets the share job publish the text that was held back under this name.
 *
 * @throws HubError `usage` if the name isn't one that the job would get now
 */
export async function releaseJobHold(context: HubContext, project: string, name: string): Promise<void> {
  await context.engine.catchUp();
  if (!(await createHoldNames(context, project)).isGenuine(name))
    throw new HubError('usage', 'That hold is mistyped or out of date. Run the share job again, and copy its command.');
  // Store the release in an existing group, because a new group's key would change the names of all holds.
  const by = listHashGroups(context.engine.clients.table, project)[0]?.by ?? 'operator';
  await storeHashes(context.engine, project, by, [`release ${name}`]);
  context.audit.note('mirror_allow', { by: 'control', project, entry_id: name });
}
