/**
 * `protections.json`: the options of the last start that limit who can use the hub, or protect their connections. Every
 * start keeps them, and a backup carries them.
 */

import path from 'node:path';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { ignoreErrno, rethrowFileError } from '../../core/machine/files/file-errors';
import { identifyDirectory, type Protections, savedOptionsSchema } from '../../core/machine/local-hub/saved-start';
import type { Disk } from './disk';
import { readWholeFile, replaceWholeFile } from './durable-file';
import { encodeJsonFile } from './meta-file';

export const fileSchema = savedOptionsSchema.extend({ format: z.literal(1), place: z.string() });

const getPath = (dataDir: string): string => path.join(dataDir, 'protections.json');

/** @throws HubError `bad_data` if the file is corrupt, because a hub must not take that for "no protections" */
export async function readProtectionsFile(disk: Disk, dataDir: string): Promise<Protections | undefined> {
  const file = getPath(dataDir);
  // Opening the data directory reports that it isn't one.
  const bytes = await readWholeFile(disk, file).catch(ignoreErrno('ENOTDIR')).catch(rethrowFileError('read', file));
  if (bytes === undefined) return undefined;
  const saved = fileSchema.safeParse(tryParseJson(bytes.toString())).data;
  if (saved === undefined) {
    throw new HubError('bad_data', `${file} is corrupt, or was written by a newer ctx.`, {
      advice: 'Delete it, and start the hub with all of its approval, sign-in and TLS options.',
    });
  }
  return { options: saved.options, not_saved: saved.not_saved, isCopy: saved.place !== identifyDirectory(dataDir) };
}

export async function writeProtectionsFile(disk: Disk, dataDir: string, protections: Protections): Promise<void> {
  const { options, not_saved, isCopy } = protections;
  const bytes = encodeJsonFile({ format: 1, place: isCopy ? '' : identifyDirectory(dataDir), options, not_saved });
  const isUnchanged = (await readWholeFile(disk, getPath(dataDir)))?.equals(bytes) === true;
  if (!isUnchanged) await replaceWholeFile(disk, getPath(dataDir), bytes);
}
