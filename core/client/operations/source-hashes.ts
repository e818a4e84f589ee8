/** Gives each version of an ADR the hash of its file. See `hashSource`. */

import { sha256Hex } from '../../machine/files/sha256';
import type { PublishedEntry } from '../../model/entry/entry';
import { hashSource } from '../../model/entry/salts';
import { parseRecordContent } from '../../model/fields/record-content';
import type { Step } from './change';
import type { LoadedProject } from './loaded-project';

async function addSourceHash(loaded: LoadedProject, id: string, version: PublishedEntry): Promise<PublishedEntry> {
  if (parseRecordContent(version.content) === undefined) return version;
  const records = await loaded.readRecords();
  const record = records.find(id);
  if (record === undefined) return version;

  const { content, location } = records.toFacts(record);
  // A version that only changes the status of the shared text isn't made from the file.
  if (content !== version.content) return version;
  const hash = hashSource({ key: record.key, text: location?.text ?? '' }, await loaded.readSalts(), sha256Hex);
  return hash === undefined ? version : { ...version, meta: { ...version.meta, source_hash: hash } };
}

export async function addSourceHashes(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const hashedSteps: Step[] = [];
  for (const step of steps) {
    const { id, version } = step;
    hashedSteps.push(version === undefined ? step : { ...step, version: await addSourceHash(loaded, id, version) });
  }
  return hashedSteps;
}
