/** Runs the MiniLM model, which turns a text into a vector. */

import fs from 'node:fs';
import path from 'node:path';
import { Tokenizer } from '@huggingface/tokenizers';
import { env, InferenceSession, Tensor } from 'onnxruntime-web/wasm';
import type { ModelFiles } from './model-files';
import { DIMENSIONS } from './vectors';

/**
 * The length that the model was trained on. It also limits how long a query waits for an entry that is being indexed.
 */
const MAX_TOKENS = 128;

export type Embed = (text: string) => Promise<Float32Array>;

/** Averages the tokens' vectors, and scales the result to a length of 1. */
function poolTokens(tokenVectors: Float32Array): Float32Array {
  const sum = new Float32Array(DIMENSIONS);
  for (let index = 0; index < tokenVectors.length; index++)
    sum[index % DIMENSIONS] = (sum[index % DIMENSIONS] ?? 0) + (tokenVectors[index] ?? 0);
  const length = Math.hypot(...sum);
  return sum.map((value) => value / length);
}

export async function createEmbedder(files: ModelFiles): Promise<Embed> {
  env.wasm.numThreads = 1;
  env.wasm.wasmBinary = fs.readFileSync(path.join(__dirname, 'onnxruntime.wasm'));
  const session = await InferenceSession.create(files.weights);
  const tokenizer = new Tokenizer(JSON.parse(files.tokenizer.toString('utf8')) as object, {});

  const embed: Embed = async (text) => {
    const { ids: allIds } = tokenizer.encode(text);
    // The last token marks the end of the text.
    const ids = allIds.length <= MAX_TOKENS ? allIds : [...allIds.slice(0, MAX_TOKENS - 1), ...allIds.slice(-1)];
    const toTensor = (values: readonly number[]): Tensor =>
      new Tensor('int64', BigInt64Array.from(values, BigInt), [1, ids.length]);
    const output = await session.run({
      input_ids: toTensor(ids),
      attention_mask: toTensor(ids.map(() => 1)),
      token_type_ids: toTensor(ids.map(() => 0)),
    });
    return poolTokens(output['last_hidden_state']?.data as Float32Array);
  };

  // The first run compiles the model's operators, which no query should wait for.
  await embed('ready');
  return embed;
}
