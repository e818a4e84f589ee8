/** Records where the text of a version is, so that the sender can hold it if it changes there before it is sent. */

import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { sha256Hex } from '../../machine/files/sha256';
import { readCurrentBranch } from '../../machine/git/default-branch';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findHead } from '../../machine/git/revisions';
import type { PublishedEntry, QueuedSource } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { parseRecordContent } from '../../model/fields/record-content';
import type { EntryVersion, VersionIndex } from '../outbox/entry-versions';
import { readSourceBytes } from '../outbox/queued-source';
import { hashContentWording, hashFileWording } from '../outbox/wording-hash';
import { SharedTexts } from '../share-states/shared-texts';
import type { Step } from './change';
import type { LoadedProject } from './loaded-project';

async function describeSource(loaded: LoadedProject, file: string, isWholeFile: boolean): Promise<QueuedSource> {
  const { root } = loaded.paths;
  const bytes = (await readSourceBytes(root, file)) ?? new Uint8Array();
  const source = {
    file: path.relative(root, file).replaceAll(path.sep, '/'),
    sha256: sha256Hex(bytes),
    wording: isWholeFile ? hashFileWording(decodeTextFile(bytes) ?? '') : undefined,
  };
  if (findRepositoryRoot(root) === undefined) return source;
  const [branch, commit] = await Promise.all([readCurrentBranch(root, loaded.askGit), findHead(root, loaded.askGit)]);
  return { ...source, branch: branch ?? 'HEAD', commit };
}

/** Lists the steps that change only the status of shared text. Their versions are never held. */
async function listStatusChanges(
  loaded: LoadedProject,
  steps: readonly Step[],
  index: VersionIndex,
): Promise<Set<Step>> {
  const lastSharedByStep = new Map<Step, EntryVersion>();
  for (const step of steps) {
    const lastShared = index.get(step.base?.id ?? '')?.findLast(({ sequence }) => sequence !== undefined);
    if (lastShared !== undefined) lastSharedByStep.set(step, lastShared);
  }
  const texts = await SharedTexts.load(loaded.getFolder(), [...lastSharedByStep.values()]);

  const statusChanges = new Set<Step>();
  for (const [step, lastShared] of lastSharedByStep) {
    const sharedText = texts.getContent(lastShared);
    if (sharedText === undefined || step.version === undefined) continue;
    if (hashContentWording(sharedText) === hashContentWording(step.version.content)) statusChanges.add(step);
  }
  return statusChanges;
}

/** Returns the steps' versions, each with its `queued_from`. */
export async function listVersionsWithSources(
  loaded: LoadedProject,
  steps: readonly Step[],
  index: VersionIndex,
): Promise<PublishedEntry[]> {
  const statusChanges = await listStatusChanges(loaded, steps, index);
  const sourcesByFile = new Map<string, QueuedSource>();

  const findSource = async (step: Step, version: PublishedEntry): Promise<QueuedSource | false> => {
    if (statusChanges.has(step)) return false;
    if (step.location === undefined) {
      // A change to an entry that no file has repeats its newest text, which may still be queued.
      const newest = index.get(step.base?.id ?? '')?.at(-1);
      return newest?.entry?.queued_from ?? false;
    }

    const { file } = step.location;
    const isWholeFile = isRuleEntryId(version.id) || isRecordFile(loaded, file, version);
    const source = sourcesByFile.get(file) ?? (await describeSource(loaded, file, isWholeFile));
    sourcesByFile.set(file, source);
    return source;
  };

  const versions: PublishedEntry[] = [];
  for (const step of steps) {
    if (step.version === undefined) continue;
    versions.push({ ...step.version, queued_from: await findSource(step, step.version) });
  }
  return versions;
}

function isRecordFile({ paths }: LoadedProject, file: string, { content }: PublishedEntry): boolean {
  const record = parseRecordContent(content);
  return record !== undefined && path.resolve(paths.root, record.path) === file;
}
