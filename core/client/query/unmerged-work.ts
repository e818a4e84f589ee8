/** Tells a reviewer where the hub and the default branch disagree, and whose branch explains that. */
import { shellCommand } from '../../base/shell-quote';
import { ENTRY_TYPES, getPersonName, type StoredEntry } from '../../entry/entry';
import { getShareNote } from '../../entry/share-notes';
import { getStageNotes } from '../../entry/stage-notes';
import { toSafeName } from '../../entry/untrusted-text';
import { tryGit } from '../../git/stream';
import { parseStoredEntry } from '../../machine/cache-db/entry-cache';
import { selectVersion } from '../../machine/cache-db/feed-queries';
import { selectLines } from '../../machine/cache-db/queries';
import type { ReviewFinding } from '../../review/findings';
import { getProvenance } from '../history/provenance';
import type { ProjectPaths } from '../project/project-directory';
import { readConnection } from '../state/connection-file';
import { type EntryScope, type ProjectEntry, queryEntries } from './load-entries';
import { readProjectCache } from '../cache/project-cache';

type Finding = ReviewFinding<ProjectEntry>;

/** Lists the local and remote branches, without the names of the remotes. */
async function listBranches(root: string): Promise<ReadonlySet<string>> {
  const refs = (await tryGit(root, ['for-each-ref', '--format=%(refname)', 'refs/heads', 'refs/remotes'])) ?? '';
  return new Set(refs.split('\n').flatMap((ref) => /^refs\/(?:heads|remotes\/[^/]+)\/(.+)$/.exec(ref)?.[1] ?? []));
}

async function readVersionsBySequence(reader: ProjectPaths, { env }: Pick<EntryScope, 'env'>, sequences: number[]) {
  const lines =
    sequences.length === 0
      ? []
      : await readProjectCache(
          reader,
          env,
          () => undefined,
          (sql) => selectLines(sql, sequences),
        );
  return new Map<number | undefined, StoredEntry>(lines?.map(parseStoredEntry).map((entry) => [entry.sequence, entry]));
}

const getNewestSequence = ({ sequence, shared_as }: ProjectEntry): number | undefined => sequence ?? shared_as?.at(-1);

/** A version that came from no file is on no branch, so no merge will ever bring it to this one. */
function describeDisagreement(entry: ProjectEntry, newest: StoredEntry | undefined): Finding[] {
  const { id, number = id, share_state: state, newer_version: newerVersion } = entry;
  if (state !== 'behind' || newerVersion?.merged === true || newest === undefined) return [];
  if (newest.meta?.draft !== undefined || getProvenance(newest).source !== 'no file') return [];
  const followCommand =
    newerVersion?.standing === 'past' ? shellCommand`ctx delete ${number}` : shellCommand`ctx edit ${number}`;
  const why = [
    `${getShareNote(entry)?.summary ?? ''}, but no branch has that change.`,
    `To make the same change in the file: ${followCommand}`,
    shellCommand`To undo the change for all readers: ctx share --id ${id} --replace`,
  ];
  return [{ entry, why }];
}

/** Names the author and branch of each unmerged finding, and adds colleagues' drafts, which are the least urgent. */
export async function addUnmergedWork(
  findings: readonly Finding[],
  paths: ProjectPaths,
  scope: Omit<EntryScope, 'types' | 'includesArchived'>,
): Promise<readonly Finding[]> {
  const fullScope = { ...scope, types: ENTRY_TYPES, includesArchived: true, onWarning: () => undefined };
  const { localEntries, receivedEntries: drafts } = await queryEntries(paths, fullScope, (sql, _, context) => {
    return context.source
      .listDrafts(scope.project)
      .flatMap((versions) => versions.slice(-1).flatMap((newest) => selectVersion(sql, newest) ?? []));
  });
  const newerSequences = localEntries.flatMap(({ newer_version: version }) => version?.sequence ?? []);
  const newerVersions = await readVersionsBySequence(scope.reader ?? paths, scope, newerSequences);
  const draftsBySequence = new Map(drafts.map((entry) => [entry.sequence, entry]));
  const branches = drafts.length === 0 ? new Set<string>() : await listBranches(paths.root);
  const describeDraft = (entry: ProjectEntry) => {
    const hasBranch = branches.has(entry.draft?.branch ?? '');
    const why = getStageNotes(entry).map(({ text }) => text);
    return { hasBranch, why: hasBranch ? why : [...why, 'This clone has no such branch.'] };
  };
  const describedFindings = findings.map((finding): Finding => {
    const { share_state: state, client } = finding.entry;
    if (state !== 'unmerged') return finding;
    const draft = draftsBySequence.get(getNewestSequence(finding.entry));
    const authorReasons = client === undefined ? [] : [`Its author is ${toSafeName(getPersonName(client))}.`];
    const { why, hasBranch } = draft?.draft ? describeDraft(draft) : { why: authorReasons, hasBranch: false };
    return { ...finding, why: [...finding.why, ...why], hasBranch };
  });
  const listedSequences = new Set(findings.map(({ entry }) => getNewestSequence(entry)));
  const isUnlisted = (entry: ProjectEntry): boolean => !listedSequences.has(getNewestSequence(entry));
  const user = getPersonName((await readConnection(scope.reader ?? paths, scope.env))?.client ?? '');
  const otherDrafts = drafts.filter(({ draft }) => draft !== undefined && getPersonName(draft.client) !== user);
  return [
    ...localEntries.flatMap((entry) => describeDisagreement(entry, newerVersions.get(getNewestSequence(entry)))),
    ...describedFindings,
    ...otherDrafts.filter(isUnlisted).map((entry) => ({ entry, ...describeDraft(entry) })),
  ];
}
