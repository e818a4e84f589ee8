/**
 * Reads the model's files from a folder, or downloads them. A file is used only if its checksum is the expected one.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { writeFileAtomic } from '../../core/machine/files/atomic-file';
import { ignoreErrno, rethrowFileError } from '../../core/machine/files/file-errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { describeSocketError } from '../../core/machine/outgoing-connection';
import { hasUnknownCa, UNKNOWN_CA_ADVICE } from '../../core/machine/tls-pinning';
import { parseUrlWithLogin, type UrlWithLogin } from '../../core/machine/url-with-login';
import { fetchUrl } from '../../core/machine/web-request';

const MODEL_NAME = 'Xenova/all-MiniLM-L6-v2';
/** The commit that has the expected files. Some mirrors serve only `main`, so that is tried next. */
const REVISIONS = ['751bff37182d3f1213fa05d7196b954e230abad9', 'main'];

interface ModelFile {
  /** The path in the model's repository. */
  readonly name: string;
  readonly size: number;
  readonly sha256: string;
}

const TOKENIZER: ModelFile = {
  name: 'tokenizer.json',
  size: 711_661,
  sha256: 'da0e79933b9ed51798a3ae27893d3c5fa4a201126cef75586296df9b4d2c62a0',
};
const WEIGHTS: ModelFile = {
  name: 'onnx/model_quantized.onnx',
  size: 22_972_370,
  sha256: 'afdb6f1a0e45b715d0bb9b11772f032c399babd23bfc31fed1c170afc848bdb1',
};

export const MODEL_ID = WEIGHTS.sha256;

export interface ModelSource {
  readonly folder: string;
  /** Whether to download missing or corrupt files. The operator's own folder is never changed. */
  readonly canDownload: boolean;
}

export interface ModelFiles {
  readonly tokenizer: Buffer;
  readonly weights: Buffer;
}

const STALL_TIMEOUT_MS = 30_000;

/** Reads and verifies a model file. It also looks at the top of the folder, where a browser saves a download. */
async function readModelFile(
  folder: string,
  { name, size, sha256 }: ModelFile,
): Promise<Buffer | 'missing' | 'corrupt'> {
  let problem: 'missing' | 'corrupt' = 'missing';
  for (const file of new Set([path.join(folder, name), path.join(folder, path.basename(name))])) {
    const stats = await fsp.stat(file).catch(ignoreErrno('ENOENT')).catch(rethrowFileError('read', file));
    if (stats === undefined) continue;
    const bytes = stats.size === size ? await fsp.readFile(file).catch(rethrowFileError('read', file)) : undefined;
    if (bytes !== undefined && sha256Hex(bytes) === sha256) return bytes;
    problem = 'corrupt';
  }
  return problem;
}

/**
 * Reads the download server from `HF_ENDPOINT`. It isn't passed to this process as an argument, because it may contain
 * a password, and other users of the machine can see arguments.
 */
function readMirror(): UrlWithLogin {
  const { HF_ENDPOINT: setting = '' } = process.env;
  const mirror = parseUrlWithLogin(setting.trim() || 'https://huggingface.co', 'https');
  if (mirror !== undefined && /^https?:$/.test(mirror.url.protocol)) return mirror;
  throw new HubError('config', 'Cannot download the model: HF_ENDPOINT is not a valid URL.', {
    advice:
      'Set it to an address such as https://mirror.example.org, and restart the hub. ' +
      'Write a / in the login as %2F, and an @ in the path as %40.',
  });
}

async function requestFile({ url, authorization }: UrlWithLogin, name: string, signal: AbortSignal) {
  const headers = authorization === undefined ? {} : { authorization };
  let status = 0;
  for (const revision of REVISIONS) {
    const fileUrl = new URL(url);
    fileUrl.pathname = `${url.pathname.replace(/\/$/, '')}/${MODEL_NAME}/resolve/${revision}/${name}`;
    // A company's proxy may forbid downloads, so don't go around it.
    const response = await fetchUrl(fileUrl.href, { headers, signal, alwaysUsesProxy: true });
    if (response.ok && response.body !== null) return response.body as AsyncIterable<Uint8Array>;
    await response.body?.cancel();
    status = response.status;
  }
  throw new Error(`HTTP ${status}`);
}

async function download(
  mirror: UrlWithLogin,
  { name, size, sha256 }: ModelFile,
  onBytes: (count: number) => void,
): Promise<Buffer> {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(new Error('the server stopped responding')), STALL_TIMEOUT_MS);
  try {
    const chunks: Uint8Array[] = [];
    let count = 0;
    for await (const chunk of await requestFile(mirror, name, controller.signal)) {
      count += chunk.length;
      if (count > size) break;
      chunks.push(chunk);
      timer.refresh();
      onBytes(count);
    }
    const bytes = Buffer.concat(chunks);
    if (count !== size || sha256Hex(bytes) !== sha256) throw new Error('the file has the wrong SHA-256 checksum');
    return bytes;
  } catch (error) {
    const reason = describeSocketError((error as Error).cause ?? error);
    // Every member of the hub can read this, and a mirror's path or query may contain a token.
    const problem = `Cannot download ${name} from ${mirror.url.origin}: ${reason}.`;
    const advice = "The hub will try again. If it can't reach that server, pass it the model with --semantic-model.";
    throw new HubError('unreachable', problem, { advice: hasUnknownCa(error) ? UNKNOWN_CA_ADVICE : advice });
  } finally {
    clearTimeout(timer);
    controller.abort();
  }
}

/** @throws HubError if a file is missing or corrupt, and can't be downloaded */
export async function loadModelFiles(
  { folder, canDownload }: ModelSource,
  onProgress: (fraction: number) => void,
): Promise<ModelFiles> {
  const load = async (modelFile: ModelFile, doneBytes: number): Promise<Buffer> => {
    const result = await readModelFile(folder, modelFile);
    if (typeof result !== 'string') return result;
    const file = path.join(folder, modelFile.name);
    if (!canDownload) {
      const problem = `The model file ${file} ${result === 'missing' ? 'is missing' : 'has the wrong SHA-256 checksum'}.`;
      throw new HubError('config', problem, { advice: `Copy ${modelFile.name} from ${MODEL_NAME} on Hugging Face.` });
    }
    const onBytes = (count: number): void => onProgress((doneBytes + count) / (TOKENIZER.size + WEIGHTS.size));
    onBytes(0);
    const bytes = await download(readMirror(), modelFile, onBytes);
    await fsp.mkdir(path.dirname(file), { recursive: true }).catch(rethrowFileError('create', folder));
    await writeFileAtomic(file, bytes);
    return bytes;
  };
  return { tokenizer: await load(TOKENIZER, 0), weights: await load(WEIGHTS, TOKENIZER.size) };
}
