/** Reads an organization's token. It is read for each use, so replacing the file needs no restart. */

import fsp from 'node:fs/promises';
import { decodeTextFile } from '../../../core/base/decode';
import { HubError } from '../../../core/base/errors';
import { rethrowFileError } from '../../../core/machine/files/file-errors';

const MAX_TOKEN_BYTES = 8192;

/** @returns '' if there is no file */
export async function readTokenFile(file: string | undefined): Promise<string> {
  if (file === undefined) return '';
  const onError = rethrowFileError('read the token file', file);
  const stats = await fsp.stat(file).catch(onError);
  // A pipe could be read only once.
  const bytes = stats.isFile() && stats.size <= MAX_TOKEN_BYTES ? await fsp.readFile(file).catch(onError) : undefined;
  const token = (bytes && decodeTextFile(bytes)?.trim()) ?? '';
  if (/^[!-~]+$/.test(token)) return token;
  throw new HubError('config', `${file} must be a file that contains one token, and nothing else.`);
}
