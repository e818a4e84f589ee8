/** What the tests with the real model share. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Database } from '../../../core/machine/database/database';
import { exchangeHttp } from '../../../core/machine/http-exchange';
import { openTls } from '../../../core/machine/tls-pinning';
import { parseHubAddress } from '../../../core/model/protocol/hub-address';
import type { SimilarEntries } from '../../../core/model/protocol/semantic-search';
import { splitTrust } from '../../../core/model/protocol/token';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { connectAgent } from '../../support/agent-client';
import type { HubProcess } from '../../support/hub-process';
import { tempDir, until } from '../../support/processes';
import { type CliProject, succeeded } from '../../support/projects';
import { visitPage } from '../../support/web-ui-client';

export const UTC = 'Store timestamps in UTC';
/** Keywords can't find the decision by these words, not even as a prefix. */
export const OTHER_WORDS = 'daylight saving';

export async function shareReadmeDecision(project: CliProject): Promise<void> {
  succeeded(
    await project.ctx(['add', 'decision', UTC, '-m', 'Two services disagreed by an hour.', '--id', 'utc', '--share']),
  );
}

/** Reads a copy, so that the test never holds the file's lock. */
export async function readVectors({ dataDir }: HubProcess): Promise<readonly string[]> {
  const file = path.join(tempDir(), 'copy');
  fs.copyFileSync(path.join(dataDir, 'entries.vectors'), file);
  const database = new Database({ file, resourceName: 'the copy', schema: { version: 1, statements: '' } });
  const rows = await database.read((sql) => sql.all('select vector from vectors'));
  return (rows ?? []).map(({ vector }) => String(vector));
}

export async function postSimilar({ address }: HubProcess, tokenText: string, body: object) {
  const { token, trust } = splitTrust(tokenText);
  const signal = AbortSignal.timeout(20_000);
  const socket = await openTls(parseHubAddress(address), trust, signal);
  return exchangeHttp(socket, { host: address, path: '/v1/similar', token, body: JSON.stringify(body) }, signal);
}

/** Returns the IDs that the hub finds similar, once it has indexed `expectedCount` entries for this reader. */
export const untilSimilar = (hub: HubProcess, token: string, expectedCount: number): Promise<readonly string[]> =>
  until(
    `the hub compares ${expectedCount} entries`,
    async () => {
      const { status, body } = await postSimilar(hub, token, { query: OTHER_WORDS });
      const { entries = [], indexing } = JSON.parse(body) as Partial<SimilarEntries>;
      return status === 200 && !indexing && entries.length === expectedCount && entries.map(({ id }) => id);
    },
    170_000,
  );

/** On a busy machine, a search may fall back to keywords. It says so, and is then repeated. */
export const searchByMeaning = (project: CliProject, ...args: readonly string[]): Promise<string> =>
  until(
    'the hub answers in time',
    async () => {
      const { stdout, stderr } = succeeded(await project.ctx(['search', ...args]));
      return !/keyword matches only|still indexing/.test(stderr) && stdout;
    },
    90_000,
  );

export async function searchOnHub(hub: HubProcess, token: string, query: string) {
  const visitor = await visitPage(hub.address, token);
  const agent = await connectAgent(hub.address, token);
  return until('the model answers in time', async () => {
    const list = (await visitor.get(`/v1/entries?q=${encodeURIComponent(query)}`)).body as EntryList;
    const text = await agent.call('search_team_knowledge', { query });
    return list.notice === undefined && !text.includes('keyword matches only') && { list, text };
  }).finally(agent.close);
}

export async function assertFoundEverywhere(hub: HubProcess, token: string, project: CliProject): Promise<void> {
  assert.match(await searchByMeaning(project, OTHER_WORDS), new RegExp(`^.*${UTC}.*\n.*related`));
  const { list, text } = await searchOnHub(hub, token, OTHER_WORDS);
  assert.deepEqual(
    list.rows.map(({ title, via }) => [title.join(''), via]),
    [[UTC, 'meaning']],
  );
  assert.match(text, new RegExp(`related by meaning\\s+${UTC}`));
  const helpExample = await searchOnHub(hub, token, 'time zones');
  const outputs = [
    await searchByMeaning(project, 'time', 'zones'),
    helpExample.text,
    helpExample.list.rows[0]?.title.join(''),
  ];
  for (const output of outputs) assert.match(output ?? '', new RegExp(UTC));
}
