/** Loads the editor's first feed for the project in the current folder, in a new process, as the extension host does. */

import { Catalog } from '../../core/client/catalog/catalog';
import { projectPaths } from '../../core/client/project/project-directory';
import { ANONYMOUS_READER } from '../../core/model/entry/read-mark';
import { FeedModel } from '../../extension/feed/feed-model';
import { loadFeedPage } from '../../extension/feed/feed-page';

const PAGE_SIZE = 50;

async function printLoadTime(): Promise<void> {
  const catalog = new Catalog({ paths: projectPaths(process.cwd()), project: 'shop', env: process.env });
  const query = { ...new FeedModel(PAGE_SIZE).getQuery(''), mark: { upTo: 1, beyond: [] }, reader: ANONYMOUS_READER };
  const startMs = performance.now();
  const { items } = await loadFeedPage(catalog, query);
  if (items.length === 0) throw new Error('The feed is empty.');
  process.stderr.write(String(performance.now() - startMs));
}

void printLoadTime();
