/** `hub.start.json` records how a background hub was last started, so that it comes back the same after a reboot. */

import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../files/atomic-file';
import { type Env, PRIVATE_FILE_MODE } from '../files/platform';
import { readRegularFile } from '../files/regular-file';

export const savedOptionsSchema = z.object({
  /** The values of options, by flag. */
  options: z.record(z.string(), z.union([z.literal(true), z.string(), z.array(z.string()).readonly()])),
  /** The flags whose values were secret, meant for one start, or from the environment. */
  not_saved: z.array(z.string()).readonly(),
});

export const fileSchema = savedOptionsSchema.extend({
  format: z.literal(1),
  /** The version of ctx that started the hub. */
  version: z.string(),
  /** Identifies the data directory, so that a copy of it doesn't open to the network by itself. */
  place: z.string(),
});

export type SavedStart = Readonly<z.infer<typeof savedOptionsSchema>>;

/** The options of a start that {@link isProtection} accepts. */
export interface Protections extends SavedStart {
  /** Whether they are from another directory, as after a move or a restore. */
  readonly isCopy: boolean;
}

export const savedStartPath = (dataDir: string): string => path.join(dataDir, 'hub.start.json');

/**
 * Returns a value that differs between a directory and any copy of it. It leaves out the device number, which can
 * change at a reboot.
 */
export function identifyDirectory(dataDir: string): string {
  const { ino, birthtimeNs, ctimeNs } = fs.statSync(dataDir, { bigint: true });
  // A file system without creation times may report the change time instead.
  return `${ino}:${birthtimeNs === ctimeNs ? 0 : birthtimeNs}:${fs.realpathSync.native(dataDir)}`;
}

/**
 * Reads the saved options, even in a copy of the data directory.
 * @param onIgnored receives the reason if there are saved options that must not be used
 */
export async function readSavedStartOrCopy(
  dataDir: string,
  onIgnored?: (reason: string) => void,
): Promise<{ readonly start: SavedStart; readonly isCopy: boolean } | undefined> {
  if (!fs.existsSync(savedStartPath(dataDir))) return undefined;
  const text = (await readRegularFile(savedStartPath(dataDir)))?.bytes.toString('utf8') ?? '';
  const saved = fileSchema.safeParse(tryParseJson(text)).data;
  if (saved === undefined) {
    onIgnored?.('the file is corrupt, or from a newer version of ctx');
    return undefined;
  }
  const { options, not_saved, place } = saved;
  return { start: { options, not_saved }, isCopy: place !== identifyDirectory(dataDir) };
}

export async function readSavedStart(dataDir: string): Promise<SavedStart | undefined> {
  const saved = await readSavedStartOrCopy(dataDir);
  return saved?.isCopy === false ? saved.start : undefined;
}

/** Records a start. A start that has nothing to save still invalidates the previous options. */
export async function writeSavedStart(dataDir: string, version: string, start: SavedStart | undefined): Promise<void> {
  const file = savedStartPath(dataDir);
  if (start === undefined) return fs.promises.rm(file, { force: true });
  const text = `${JSON.stringify({ format: 1, version, place: identifyDirectory(dataDir), ...start }, undefined, 2)}\n`;
  try {
    if ((await readRegularFile(file))?.bytes.toString('utf8') === text) return;
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true, lockHeld: true });
  } catch (error) {
    // The previous options may open the hub to more of the network than this start did.
    fs.rmSync(file, { force: true });
    throw error;
  }
}

export const toArguments = (options: SavedStart['options']): readonly string[] =>
  Object.entries(options).flatMap(([flag, value]) =>
    value === true ? [flag] : [value].flat().flatMap((item) => [flag, item]),
  );

/** A cluster node needs `--peers` only to form its cluster. */
export const ONE_TIME_FLAGS: readonly string[] = ['--new-key', '--peers'];

/** Whether a flag limits who can use the hub, or protects their connections. */
export const isProtection = (flag: string): boolean =>
  /^--(?:approve-registrations|behind-proxy|max-auth-age|tls-.+|sso-.+)$/.test(flag);

export const selectsStorage = (flag: string): boolean => /^--(?:engine.*|secrets|cluster-secret-file)$/.test(flag);

export const flagToEnvName = (flag: string): string => `CTX_HUB_${flag.slice(2).toUpperCase().replaceAll('-', '_')}`;

/** Matches the value of an environment variable that is empty or turned off. */
const UNSET_OR_OFF = /^(?:|0|false|no|off)$/i;

/** Returns the unsaved flags that the hub must not start without, and that the environment doesn't set. */
export const findMissingFlags = ({ not_saved }: SavedStart, env: Env): readonly string[] =>
  not_saved.filter(
    (flag) => (isProtection(flag) || selectsStorage(flag)) && UNSET_OR_OFF.test(env[flagToEnvName(flag)]?.trim() ?? ''),
  );
