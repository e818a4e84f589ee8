/**
 * Builds the `WithheldText` that a pass checks new texts against: the lines that were retracted, redacted or hidden.
 *
 * Two kinds of line hold nothing back, even if a withheld text had them: those that readers can still see in another
 * version, and those of the project's ADR template.
 */

import { getParent } from '../../../core/base/parent-folder';
import { convertToMarkdown } from '../../../core/documents/records/formats/markup-to-markdown';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { decodeSource, normalizeText } from '../../../core/documents/records/formats/source-text';
import { findHome, isInFolder } from '../../../core/documents/records/paths';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { listComparableLines } from '../../withholding/comparable-lines';
import { WithheldText, type WithheldVersion } from '../../withholding/withheld-text';
import type { PlanRequest } from '../messages';
import type { LoggedVersion, ProjectChains, TipItem } from '../tip/tip';
import { tryRead } from '../tip/tip-files';
import type { Tip } from './doubts';

const MAX_TEMPLATES = 10;
const MAX_TEMPLATE_BYTES = 32 * 1024;
const MAX_TEMPLATE_LINES = 500;

const hashLine = (line: string): string => sha256Hex(line).slice(0, 12);

/** Creates a test for lines that readers have in some version. It reads only as many versions as it takes. */
function createReadableTest(versions: readonly LoggedVersion[]): (line: string) => boolean {
  const lines = new Set<string>();
  let readCount = 0;
  return (line) => {
    while (!lines.has(line) && readCount < versions.length)
      for (const other of listComparableLines(versions[readCount++]?.content ?? '')) lines.add(other);
    return lines.has(line);
  };
}

/** Reads the lines of the templates that are among the project's records, such as `docs/adr/template.md`. */
async function readTemplateLines({ files, records }: Tip): Promise<readonly string[]> {
  const isAmongRecords = (file: string): boolean =>
    findHome(getParent(file)) !== undefined || records.folders.some((folder) => isInFolder(file, folder));
  const recordFiles = new Set(records.files.taken);
  const templates = files.paths.filter(
    (file) => /template/i.test(file) && isImportable(file) && !recordFiles.has(file) && isAmongRecords(file),
  );
  const contents = await files.read(templates.slice(0, MAX_TEMPLATES), MAX_TEMPLATE_BYTES);
  const texts = [...contents].map(([file, read]) =>
    tryRead(() => convertToMarkdown(file, normalizeText(decodeSource(read()))).markdown),
  );
  return [...new Set(texts.flatMap((text = '') => listComparableLines(text)))].slice(0, MAX_TEMPLATE_LINES);
}

function listWithheldVersions(chains: ProjectChains, items: readonly TipItem[]): readonly WithheldVersion[] {
  const labels = new Map(items.map(({ id, record }) => [chains.find(id)?.id, record?.label]));
  labels.delete(undefined);
  return chains.versions
    .filter(({ isWithheld }) => isWithheld)
    .map(({ id, sequence, content_sha256, meta, hiddenContent }) => ({
      id,
      sequence,
      hash: content_sha256,
      sourceHash: meta?.source_hash,
      hiddenContent,
      label: labels.get(chains.find(id)?.id),
    }));
}

/**
 * Collects the text that holds items back. The lines of a template don't, because every record starts with them, unless
 * a line was added to the template after it was erased.
 * @returns also the hashes of the template's harmless lines, for the next pass
 */
export async function readWithheldText(
  { log, settings }: PlanRequest,
  tip: Tip,
  chains: ProjectChains,
  items: readonly TipItem[],
): Promise<{ readonly withheld: WithheldText; readonly templateLines: readonly string[] }> {
  const templateHashes = new Set(settings.templateLines);
  const isReadable = createReadableTest(chains.versions);
  const withheld = new WithheldText({
    groups: log.erasedLines,
    versions: listWithheldVersions(chains, items),
    guideHolds: log.guideHolds ?? [],
    isReadable: (line) => templateHashes.has(hashLine(line)) || isReadable(line),
  });
  const isHarmless = (line: string): boolean => withheld.find(line, false) === undefined || withheld.isReadable(line);
  return { withheld, templateLines: (await readTemplateLines(tip)).filter(isHarmless).map(hashLine) };
}
