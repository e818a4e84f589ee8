/** Keeps a project's decision records in step with their files. */

import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import type { Catalog } from '../../core/client/catalog/catalog';
import { findHome, isRecordCandidate, isRecordSetting } from '../../core/documents/records/paths';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { throttle } from '../common/throttle';
import { watchFolder } from '../common/vscode-helpers';
import { NO_RECORDS, readProjectRecords } from './read-records';

const RELOAD_THROTTLE_MS = 500;

/** Matches a path that is outside the project or in a folder without records, such as `../a.md` or `.git/HEAD`. */
const UNWATCHED_PATH = /(?:^|\/)(?:\.\.|\.git|\.context|node_modules)\//;

interface WatcherServices {
  readonly openCatalog: () => Catalog;
  readonly onChange: () => void;
  readonly log: (message: string) => void;
}

export class RecordWatcher implements vscode.Disposable {
  records = NO_RECORDS;
  private folders: readonly string[] = [];
  private readonly queue = new SerialQueue();
  private lastReload = Promise.resolve();
  private readonly reloadThrottle = throttle(RELOAD_THROTTLE_MS, () => void this.reload());
  private readonly listeners: vscode.Disposable;

  constructor(
    root: string,
    private readonly services: WatcherServices,
  ) {
    const onFileEvent = ({ fsPath }: vscode.Uri): void => {
      if (this.mayAffectRecords(toRelativePath(root, fsPath))) this.reloadThrottle.changed();
    };
    this.listeners = vscode.Disposable.from(
      // A folder that is moved or deleted causes no events for its files, so the pattern can't name file types.
      watchFolder(root, '**', onFileEvent),
      // VS Code's watcher drops events under load, and users can turn it off.
      vscode.workspace.onDidSaveTextDocument(({ uri }) => onFileEvent(uri)),
      vscode.window.onDidChangeWindowState(({ focused }) => focused && this.reloadIfAny()),
    );
  }

  /** Reads the records again. A failure is logged, so the promise never rejects. */
  reload(): Promise<void> {
    // A job that hasn't started yet will see this change too.
    if (this.queue.size <= 1)
      this.lastReload = this.queue
        .run(() => this.read())
        .catch((error: unknown) => this.services.log(`can't read the ADRs: ${getErrorMessage(error)}`));
    return this.lastReload;
  }

  /**
   * Reloads only if the project has records. Use this after a change that can't add the first one, such as a new
   * version on the hub.
   */
  reloadIfAny(): void {
    if (this.records.all.length > 0) this.reloadThrottle.changed();
  }

  dispose(): void {
    this.reloadThrottle.close();
    this.listeners.dispose();
  }

  private mayAffectRecords(file: string): boolean {
    if (isRecordSetting(file)) return true;
    if (UNWATCHED_PATH.test(file)) return false;
    if (this.folders.some((folder) => file.startsWith(folder) || folder.startsWith(`${file}/`))) return true;
    if (path.extname(file) !== '') return isRecordCandidate(file);

    // A path without an extension is probably a folder, which may have been moved here with records in it.
    return /^docs?$/.test(file) || findHome(file) !== undefined;
  }

  private async read(): Promise<void> {
    const records = await readProjectRecords(this.services.openCatalog());
    if (isDeepStrictEqual(records, this.records)) return;
    this.records = records;
    this.folders = [...new Set(records.all.map(({ folder }) => `${folder}/`))];
    this.services.onChange();
  }
}
