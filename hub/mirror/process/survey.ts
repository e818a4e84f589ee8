/**
 * Decides whether a repository is worth mirroring, because it has records (ADRs), guides or a `.context` folder. The
 * hub asks this about the repositories of an organization.
 *
 * The clone starts with only a list of files. If their content is needed, the result lists it in `missingBlobs`, and
 * the hub fetches those and asks again.
 */

import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import { findCandidates, listPages } from '../../../core/documents/guides/find-guides';
import { listCandidates } from '../../../core/documents/records/candidates';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { isRecordSetting } from '../../../core/documents/records/paths';
import { readRecords } from '../../../core/documents/records/read-records';
import type { FileTree } from '../../../core/documents/records/record';
import type { CallRequest, Survey } from '../messages';
import { TipFiles } from '../tip/tip-files';
import { withPublishing } from './choose-guides';
import { isMoreThanReadme } from './plan-guides';
import { RecordGuard } from './record-guard';

/** Lists the files whose content decides. With a setting, that is every document, since it can name any folder. */
function listNeededFiles(paths: readonly string[]): ReadonlySet<string> {
  const settings = paths.filter(isRecordSetting);
  const documents =
    settings.length > 0 ? paths.filter(isImportable) : listCandidates(paths, new Set()).map(({ path }) => path);
  return new Set([...settings, ...documents]);
}

export async function surveyTip({ clone, hasBlobs }: CallRequest<'survey'>): Promise<Survey> {
  const files = await TipFiles.open(clone, '');
  if (files.hasFolder(CONTEXT_DIR)) return { isProject: true };

  const neededFiles = listNeededFiles(files.paths);
  if (!hasBlobs && neededFiles.size > 0) {
    const blobs = [...neededFiles].map(files.getBlob).filter((blob) => blob !== undefined);
    return { isProject: false, missingBlobs: [...new Set(blobs)] };
  }

  const read: FileTree['read'] = (paths, maxBytes) =>
    files.read(
      paths.filter((file) => neededFiles.has(file)),
      maxBytes,
    );
  const tree = { ...files.toTree(), read };
  const { records, doubtful, skipped, files: recordFiles } = await readRecords(tree);
  if (records.length > 0) return { isProject: true };

  const [hint] = [
    ...files.nestedProjects.map((folder) => `${folder} is a nested project. Mirror it with --folder.`),
    ...skipped.filter(({ isError }) => isError).map(({ path, message }) => `${path}: ${message}`),
    ...doubtful.map(({ path }) => `${path} may hold decision records. Mirror it with --records.`),
  ];

  const pages = await listPages(tree, recordFiles.taken);
  const { findReason } = new RecordGuard([recordFiles], new Set());
  const candidates = findCandidates(withPublishing(pages, { findHoldReason: findReason })).paths;
  const guides = candidates.filter((file) => !files.isLink(file) && findReason(file) === undefined);
  return { isProject: false, hasGuides: isMoreThanReadme(guides), hint };
}
