/** Asks a hub which mirrored guides its readers get. */

import assert from 'node:assert/strict';
import type { EntryList } from '../../core/model/protocol/web-api';
import { type HubProcess, registerClient } from './hub-process';
import { type PageVisitor, visitPage } from './web-ui-client';

export const formatGuide = (title: string, text = ''): string =>
  `# ${title}\n\n${title} wait in quarantine.\n\n${text}\n`;

const visitors = new WeakMap<HubProcess, PageVisitor>();

/** Lists those that {@link formatGuide} wrote, as `project/path` with spaces between them. */
export async function listServedGuides(hub: HubProcess): Promise<string> {
  const visitor =
    visitors.get(hub) ?? (await visitPage(hub.address, (await registerClient(hub, 'guide-reader')).token));
  visitors.set(hub, visitor);
  const { status, body } = await visitor.get('/v1/entries?q=quarantine&guides=only');
  assert.equal(status, 200);
  return ((body as EntryList).guides ?? [])
    .map(({ project, path }) => `${project}/${path}`)
    .sort()
    .join(' ');
}
