/** Records where the text of a version is, so that the sender can hold it if it changes there before it is sent. */

import path from 'node:path';
import { sha256Hex } from '../../machine/files/sha256';
import { readCurrentBranch } from '../../machine/git/default-branch';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findHead } from '../../machine/git/revisions';
import type { PublishedEntry, QueuedSource } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { parseRecordContent } from '../../model/fields/record-content';
import type { EntryVersion, VersionIndex } from '../outbox/entry-versions';
import { omitSource, readSourceFile } from '../outbox/queued-source';
import { hashContentWording, hashFileWording } from '../outbox/wording-hash';
import { SharedTexts } from '../share-states/shared-texts';
import type { Step } from './change';
import type { LoadedProject } from './loaded-project';

async function describeSource(loaded: LoadedProject, file: string, isWholeFile: boolean): Promise<QueuedSource> {
  const { root } = loaded.paths;
  const text = (await readSourceFile(root, file)) ?? '';
  const source = {
    file: path.relative(root, file).replaceAll(path.sep, '/'),
    sha256: sha256Hex(text),
    wording: isWholeFile ? hashFileWording(text) : undefined,
  };
  if (findRepositoryRoot(root) === undefined) return source;
  const [branch, commit] = await Promise.all([loaded.askGit(readCurrentBranch, root), loaded.askGit(findHead, root)]);
  return { ...source, branch: branch ?? 'HEAD', commit };
}

/** Returns the steps' versions. One that changes only the status of shared text has no source, and is never held. */
export async function listVersionsWithSources(
  loaded: LoadedProject,
  steps: readonly Step[],
  index: VersionIndex,
): Promise<PublishedEntry[]> {
  const findLastShared = ({ base }: Step): EntryVersion | undefined =>
    index.get(base?.id ?? '')?.findLast(({ sequence }) => sequence !== undefined);
  const lastVersions = steps.map(findLastShared).filter((version) => version !== undefined);
  const texts = await SharedTexts.load(loaded.getFolder(), lastVersions);

  const sources = new Map<string, QueuedSource>();
  const versions: PublishedEntry[] = [];
  for (const step of steps) {
    const { version, location } = step;
    if (version === undefined) continue;
    const lastShared = findLastShared(step);
    const sharedText = lastShared && texts.getContent(lastShared);
    const isKnown = sharedText !== undefined && hashContentWording(sharedText) === hashContentWording(version.content);
    if (location === undefined || isKnown) {
      // A change to an entry that no file has repeats its newest text, which may still be queued.
      const queuedSource = isKnown ? undefined : index.get(step.base?.id ?? '')?.at(-1)?.entry?.queued_from;
      versions.push(queuedSource === undefined ? omitSource(version) : { ...version, queued_from: queuedSource });
      continue;
    }
    const isWholeFile = isRuleEntryId(version.id) || isRecordFile(loaded, location.file, version);
    const source = sources.get(location.file) ?? (await describeSource(loaded, location.file, isWholeFile));
    sources.set(location.file, source);
    versions.push({ ...version, queued_from: source });
  }
  return versions;
}

function isRecordFile({ paths }: LoadedProject, file: string, { content }: PublishedEntry): boolean {
  const record = parseRecordContent(content);
  return record !== undefined && path.resolve(paths.root, record.path) === file;
}
