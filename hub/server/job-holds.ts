/** Holds back what the share job sends if it has an erased or hidden line, until an operator releases it. */

import { HubError, onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { isAdoptionEntry } from '../../core/model/entry/adoption-id';
import { entryKey, type PublishedEntry } from '../../core/model/entry/entry';
import { isRuleVersion } from '../../core/model/entry/rule-id';
import { JOB_TOOL } from '../../core/model/entry/stage';
import { storeHashes } from '../engine/remember-lines';
import { parseStoredEntry } from '../store/log-reader';
import { listComparableLines } from '../withholding/comparable-lines';
import { describeFindings } from '../withholding/describe-findings';
import { listHashGroups } from '../withholding/erased-hashes';
import { type Finding, findHolds } from '../withholding/find-holds';
import { WithheldText, type WithheldVersion } from '../withholding/withheld-text';
import type { ClientIdentity } from './authenticator';
import type { HubContext } from './hub-context';

const DIGEST_LENGTH = 10;

/**
 * Names a project's holds. The hub doesn't store a held text, so a name carries a signature that shows it is genuine.
 * Names change with each erasure, so that an earlier release doesn't apply to it.
 */
async function createHoldNames({ engine, lines }: HubContext, project: string) {
  const keys = listHashGroups(engine.clients.table, project).map(({ key }) => key);
  const { marks } = await lines.count(project);
  const sign = (text: string): string => sha256Hex([...keys.sort(), marks, text].join('\n')).slice(0, DIGEST_LENGTH);
  const format = (digest: string): string => `job-${digest}-${sign(digest)}`;
  return {
    create: (erasedLines: readonly string[]): string => format(sign(erasedLines.join('\n'))),
    isGenuine: (name: string): boolean => keys.length > 0 && name === format(name.split('-')[1] ?? ''),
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

/** Finds those of these lines that readers have anyway, in any version. */
async function findReadable({ lines, hiddenEntries }: HubContext, project: string, asked: ReadonlySet<string>) {
  const readable = new Set<string>();
  for await (const version of lines.listVersions(project, await lines.count(project))) {
    if (hiddenEntries.keys.has(entryKey(version))) continue;
    for (const line of listComparableLines(parseStoredEntry(version).content)) if (asked.has(line)) readable.add(line);
  }
  return readable;
}

/** Whether the share job sent this. Released versions of the job are known only by their token. */
export const isFromJob = ({ credential }: ClientIdentity, { meta }: PublishedEntry): boolean =>
  credential === 'repository' || meta?.tool?.startsWith(JOB_TOOL) === true;

/** @returns the rejection for each entry that must wait */
export async function findJobHolds(
  context: HubContext,
  project: string,
  entries: readonly PublishedEntry[],
): Promise<ReadonlyMap<PublishedEntry, HubError>> {
  const { engine, hiddenEntries } = context;
  const holds = new Map<PublishedEntry, HubError>();
  await engine.catchUp();

  const groups = listHashGroups(engine.clients.table, project);
  let readable: ReadonlySet<string> = new Set();
  const withheld = new WithheldText({
    groups,
    versions: await listWithheldVersions(context, project),
    guideHolds: context.listGuideHolds(project),
    isReadable: (line) => readable.has(line),
  });
  if (withheld.isEmpty) return holds;

  const check = (entry: PublishedEntry): readonly Finding[] =>
    findHolds({ kind: isRuleVersion(entry) ? 'rule' : 'entry', text: entry.content }, withheld);
  // A secret alone is the sender's to allow, as for any entry.
  const isLine = ({ cause }: Finding): boolean => cause !== 'secret';
  const suspects = entries
    // The hub answers a resent version as a duplicate, which restores nothing.
    .filter((entry) => !isAdoptionEntry(entry) && !hiddenEntries.keys.has(entryKey({ origin: project, id: entry.id })))
    .filter((entry) => check(entry).some(isLine));
  if (suspects.length === 0) return holds;

  // Reading all versions is slow, and is needed only now.
  readable = await findReadable(
    context,
    project,
    new Set(suspects.flatMap(({ content }) => listComparableLines(content))),
  );
  // The names need a key, which a project with only hidden lines doesn't have yet.
  if (groups.length === 0) await storeHashes(engine, project, 'operator', []).catch(onHubError(() => undefined));
  const names = await createHoldNames(context, project);

  for (const entry of suspects) {
    const findings = check(entry);
    const name = names.create(findings.filter(isLine).map(({ text }) => text));
    if (!findings.some(isLine) || withheld.erased.has(`release ${name}`)) continue;
    const message = `${describeFindings(findings)} Remove that text, or ask an operator to release it with "ctx hub mirror --allow ${project}/${name}". Then run the job again.`;
    holds.set(entry, new HubError('invalid', message));
  }
  return holds;
}

/** @throws HubError `usage` if the name isn't one that the job would get now */
export async function releaseJobHold(context: HubContext, project: string, name: string): Promise<void> {
  await context.engine.catchUp();
  if (!(await createHoldNames(context, project)).isGenuine(name))
    throw new HubError('usage', 'That hold is mistyped or out of date. Run the share job again, and copy its command.');
  // A new group would change the names.
  const by = listHashGroups(context.engine.clients.table, project)[0]?.by ?? 'operator';
  await storeHashes(context.engine, project, by, [`release ${name}`]);
  context.audit.note('mirror_allow', { by: 'control', project, entry_id: name });
}
