/** Reads the model's files from a folder, or downloads them. A file is used only if its checksum is the expected one. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { writeFileAtomic } from '../../core/machine/files/atomic-file';
import { ignoreErrno, rethrowFileError } from '../../core/machine/files/file-errors';
import { sha256Hex } from '../../core/machine/files/sha256';

const MODEL_NAME = 'Xenova/all-MiniLM-L6-v2';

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
  /** Where to download missing or corrupt files. Undefined for the operator's own folder, which is never changed. */
  readonly endpoint: string | undefined;
}

export interface ModelFiles {
  readonly tokenizer: Buffer;
  readonly weights: Buffer;
}

const STALL_TIMEOUT_MS = 30_000;

/** Also looks at the top of the folder, where a browser saves a download. */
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

async function download(url: string, { size, sha256 }: ModelFile, onBytes: (count: number) => void): Promise<Buffer> {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(new Error('the server stopped responding')), STALL_TIMEOUT_MS);
  try {
    const response = await fetch(url, { signal: controller.signal });
    if (!response.ok || response.body === null) throw new Error(`HTTP ${response.status}`);
    const chunks: Uint8Array[] = [];
    let count = 0;
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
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
    const problem = `Cannot download ${url}: ${getErrorMessage((error as Error).cause ?? error) || 'no connection'}.`;
    const advice = "The hub will try again. If it can't reach that server, pass it the model with --semantic-model.";
    throw new HubError('unreachable', problem, { advice });
  } finally {
    clearTimeout(timer);
    controller.abort();
  }
}

/** @throws HubError if a file is missing or corrupt, and can't be downloaded */
export async function loadModelFiles(
  { folder, endpoint }: ModelSource,
  onProgress: (fraction: number) => void,
): Promise<ModelFiles> {
  const load = async (modelFile: ModelFile, doneBytes: number): Promise<Buffer> => {
    const result = await readModelFile(folder, modelFile);
    if (typeof result !== 'string') return result;
    const file = path.join(folder, modelFile.name);
    if (endpoint === undefined) {
      const problem = `The model file ${file} ${result === 'missing' ? 'is missing' : 'has the wrong SHA-256 checksum'}.`;
      throw new HubError('config', problem, { advice: `Copy ${modelFile.name} from ${MODEL_NAME} on Hugging Face.` });
    }
    const onBytes = (count: number): void => onProgress((doneBytes + count) / (TOKENIZER.size + WEIGHTS.size));
    onBytes(0);
    const bytes = await download(`${endpoint}/${MODEL_NAME}/resolve/main/${modelFile.name}`, modelFile, onBytes);
    await fsp.mkdir(path.dirname(file), { recursive: true }).catch(rethrowFileError('create', folder));
    await writeFileAtomic(file, bytes);
    return bytes;
  };
  return { tokenizer: await load(TOKENIZER, 0), weights: await load(WEIGHTS, TOKENIZER.size) };
}
