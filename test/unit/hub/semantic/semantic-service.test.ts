/** Whatever goes wrong with the model process raises an alert. An uncaught error would end the hub. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pino } from 'pino';
import { HubError } from '../../../../core/base/errors';
import type { AlertCause } from '../../../../hub/monitoring/alerts';
import { SemanticService } from '../../../../hub/semantic/semantic-service';
import type { LogReader } from '../../../../hub/store/log-reader';
import { removeTempDirs, tempDir } from '../../../support/processes';

const UNREADABLE_LOG = {
  head: () => ({ sequence: 1, digest: '' }),
  readAfter: () => Promise.reject(new HubError('store_failed', 'The log is corrupt.')),
  onCommit: () => () => undefined,
} as Partial<LogReader> as LogReader;

/** Runs the service until its first alert. */
async function readAlert(folder: string, vectorFile: string): Promise<string> {
  let service: SemanticService | undefined;
  const alert = await new Promise<AlertCause | undefined>((report) => {
    service = new SemanticService({
      options: { folder, canDownload: false, vectorFile, guideFolder: tempDir() },
      log: UNREADABLE_LOG,
      hiddenSequences: new Set(),
      logger: pino({ enabled: false }),
      report,
    });
  });
  await service?.close();
  return alert?.what ?? '';
}

describe('supervising the model process', () => {
  after(removeTempDirs);

  it("raises an alert if the process can't be started (needs a POSIX limit on arguments)", async function () {
    if (process.platform === 'win32') this.skip();
    // As with a lack of memory, `spawn` throws instead of emitting an error if an argument is too long.
    const alert = await readAlert('x'.repeat(4 * 1024 * 1024), path.join(tempDir(), 'entries.vectors'));
    assert.match(alert, /The model process can't be started/);
  });

  it("raises an alert if the vectors can't be deleted", async () => {
    const vectorFile = path.join(tempDir(), 'entries.vectors');
    fs.mkdirSync(vectorFile);
    assert.match(await readAlert(tempDir(), vectorFile), /Cannot delete .*entries\.vectors/);
  });
});
