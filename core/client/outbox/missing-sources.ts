/**
 * Checks the versions that an outbox has from before it recorded their sources. Nothing says how their files looked
 * then, so the queued text itself is compared with the files.
 */

import { lazy } from '../../base/lazy';
import { getName } from '../../documents/records/paths';
import { hasPrivateMark } from '../../documents/records/private-files';
import { readRecordFile } from '../../documents/records/read-file';
import { sha256Hex } from '../../machine/files/sha256';
import { readCurrentBranch } from '../../machine/git/default-branch';
import { findRepositoryRoot } from '../../machine/git/repository';
import { removeEntryComments } from '../../model/context-files/comments';
import type { PublishedEntry, QueuedSource } from '../../model/entry/entry';
import { getRuleEntryId, toRuleEntryId } from '../../model/entry/rule-id';
import { parseRecordContent, type RecordContent } from '../../model/fields/record-content';
import type { RejectedResult } from '../../model/sync/outbox-batches';
import { formatDeletedRuleEntry, formatRuleEntry } from '../../rules/formats/rule-entry';
import { loadLocalRules } from '../rules/rule-files';
import type { HubFolder } from '../state/hub-folder';
import type { ChangedSinceQueued } from './changed-since-queued';
import type { VersionIndex } from './entry-versions';
import { readSourceFile } from './queued-source';
import { stripFields } from './strip-fields';
import { hashContentWording, hashFileWording } from './wording-hash';

export class MissingSources {
  private readonly root: string;
  private readonly readRules = lazy(() => loadLocalRules(this.root).rules);

  constructor(
    folder: HubFolder,
    private readonly index: VersionIndex,
    private readonly files: ChangedSinceQueued,
  ) {
    this.root = folder.project.root;
  }

  /**
   * @param baseText the hub's text of the version that this one supersedes. The ledger lacks a teammate's text.
   * @returns undefined if the version may be sent
   */
  async findRejection(version: PublishedEntry, baseText: string | undefined): Promise<RejectedResult | undefined> {
    if (!this.hasNewText(version, baseText)) return undefined;
    const source = await this.guessSource(version);
    if (source !== undefined && (await this.files.isChanged(version, source))) return this.files.reject(version);

    // An ADR was queued without its comments.
    const { content } = version;
    if (parseRecordContent(content) !== undefined || removeEntryComments(content) === content) return undefined;
    return this.files.reject(version, 'It was queued with its comments, which ctx no longer shares');
  }

  /** Whether it has more than a new status, or the deletion of a rule. */
  private hasNewText({ id, content }: PublishedEntry, baseText: string | undefined): boolean {
    const ruleId = getRuleEntryId(id);
    if (ruleId !== undefined && content === formatDeletedRuleEntry(ruleId)) return false;

    const lastShared = this.index.get(id)?.findLast(({ sequence }) => sequence !== undefined);
    const sharedText = baseText ?? lastShared?.entry?.content;
    const omitStatus = (text: string): string => stripFields(text, ['status', 'confirmed']);
    return sharedText === undefined || omitStatus(sharedText) !== omitStatus(content);
  }

  /** @returns undefined for an ADR or a rule whose file still has the queued text */
  private async guessSource(version: PublishedEntry): Promise<QueuedSource | undefined> {
    // Only a draft names its branch. With the current one, a switch of branches holds a version instead of sending it.
    const isInRepository = findRepositoryRoot(this.root) !== undefined;
    const currentBranch = isInRepository ? ((await readCurrentBranch(this.root)) ?? 'HEAD') : undefined;
    const { draft = '' } = version.meta ?? {};
    const source = { file: '', sha256: '', branch: draft === '' ? currentBranch : draft };
    // No file's wording has this hash, so the file counts as changed.
    const wording = hashContentWording(version.content);

    const record = parseRecordContent(version.content);
    if (record !== undefined)
      return (await this.isInFile(record)) ? undefined : { ...source, file: record.path, wording };

    const ruleId = getRuleEntryId(version.id);
    if (ruleId === undefined) return source;
    const rule = this.readRules().find(({ name }) => toRuleEntryId(name, sha256Hex) === ruleId);
    if (rule === undefined) return { ...source, wording };
    const isPrivate = hasPrivateMark(rule.file, (await readSourceFile(this.root, rule.file)) ?? '');
    const isSame = !isPrivate && hashContentWording(formatRuleEntry(rule)) === wording;
    return isSame ? undefined : { ...source, file: rule.file, wording };
  }

  private async isInFile({ path, title, document }: RecordContent): Promise<boolean> {
    const text = await readSourceFile(this.root, path);
    if (text === undefined || hasPrivateMark(path, text)) return false;
    const wording = hashFileWording(document);
    const records = [false, true].flatMap(
      (mayBeLog) => readRecordFile({ path, name: getName(path), mayBeLog }, text, () => true).records,
    );
    return records.some((record) => record.title === title && hashFileWording(record.document) === wording);
  }
}
