// Validates release files against the schemas published by the target registries and marketplaces.

import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

const STORE = 'https://www.schemastore.org';
/** Schemas for the files that don't have a `$schema` field or aren't allowed to have one. */
const SCHEMAS = {
  '.claude-plugin/marketplace.json': `${STORE}/claude-code-marketplace.json`,
  'agent-plugin/.claude-plugin/plugin.json': `${STORE}/claude-code-plugin-manifest.json`,
  'agent-plugin/.codex-plugin/plugin.json': `${STORE}/codex-plugin-manifest.json`,
  'agent-plugin/codex/hooks.json': `${STORE}/codex-hooks.json`,
};
const MAX_WAIT_MS = 10_000;

/**
 * Loads a schema.
 * @param folder a local mirror organized by host and path, used instead of the network
 */
async function loadSchema(address, folder) {
  try {
    if (folder !== undefined) {
      const { host, pathname } = new URL(address);
      return JSON.parse(fs.readFileSync(path.join(folder, host, pathname), 'utf8'));
    }
    const response = await fetch(address, { signal: AbortSignal.timeout(MAX_WAIT_MS) });
    return response.ok ? await response.json() : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Validates the release files.
 * @returns one line for each invalid file and each file that couldn't be validated
 */
export async function checkSchemas(out, folder) {
  const require = createRequire(import.meta.url);
  const invalid = [];
  const unchecked = [];
  const files = fs.readdirSync(out, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll('\\', '/'));
  for (const name of files.filter((candidate) => candidate.endsWith('.json')).sort()) {
    const value = JSON.parse(fs.readFileSync(path.join(out, name), 'utf8'));
    const address = value.$schema ?? SCHEMAS[name];
    const schema = address && (await loadSchema(address, folder));
    if (schema === undefined) {
      unchecked.push(`${name}: ${address === undefined ? 'no known schema' : `${address} is unavailable`}`);
      continue;
    }
    const ajv = new (require(schema.$schema?.includes('2020-12') ? 'ajv/dist/2020' : 'ajv').default)({
      allErrors: true,
      strict: false,
      validateFormats: false,
      logger: false,
    });
    if (!ajv.validate(schema, value)) invalid.push(`${name}: ${ajv.errorsText(ajv.errors, { dataVar: '' })}`);
  }
  return { invalid, unchecked };
}
