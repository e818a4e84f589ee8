/** Decides which guides a pass publishes, removes and holds back. It parses only those that the index lacks. */
import { onHubError } from '../../../core/base/errors';
import { shellCommand } from '../../../core/base/shell-quote';
import { readBlobSizes } from '../../../core/git/committed-tree';
import { fitToLimits } from '../../../core/guides/budget';
import { findGuides, type FoundGuides } from '../../../core/guides/find-guides';
import type { Guide } from '../../../core/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/guides/limits';
import { parseGuide } from '../../../core/guides/parse-guide';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { findSecret, findSecretLine } from '../../../core/protocol/secret-scanner';
import { decodeSource } from '../../../core/records/formats/source-text';
import { readRecords } from '../../../core/records/read-records';
import type { GuideHold } from '../../data-dir/guide-holds';
import type { FileProblem, GuideReport, GuideRequest, GuideUpdate, HeldGuide } from '../messages';
import { type PassFacts, traceGuides } from './guide-sources';
import { tryRead } from './tip-files';
import { describeWithheldLines } from './withheld-lines';

/** Increase this when the parser or the secret scanner changes, so that mirrors read their guides again. */
const READER_VERSION = 2;

interface GuidePlan {
  readonly guides: GuideReport;
  readonly guideUpdate?: GuideUpdate;
}

const NO_GUIDES: GuideReport = {
  count: 0,
  isMoreThanReadme: false,
  indexedCount: 0,
  held: [],
  skipped: [],
  errors: [],
  notes: [],
};

/** Nearly every repository has a README, so that alone doesn't justify asking an operator or creating a project. */
export const isMoreThanReadme = (paths: readonly string[]): boolean =>
  paths.some((path) => !/^(?:\.github\/)?readme\.\w+$/i.test(path));

const publishNone = ({ hashes }: GuideRequest, errors: readonly string[]): GuidePlan => ({
  guides: { ...NO_GUIDES, errors },
  guideUpdate: { changed: [], removed: [...hashes.keys()], sources: [], isFirst: hashes.size === 0 },
});

/** `--records` may be there to keep other records from readers, and a glob in the repository can't overrule that. */
async function findCandidates({
  tip: { files, records },
  request,
}: PassFacts): Promise<FoundGuides & Pick<GuideReport, 'skipped'>> {
  const tree = files.toTree();
  const usual = request.settings.records.length === 0 ? records.files : (await readRecords(tree)).files;
  const recordFiles = new Set([...usual.taken, ...usual.doubtful, ...records.files.doubtful]);
  const found = await findGuides(tree, records.files);
  const findObjection = (file: string): string | undefined => {
    if (recordFiles.has(file)) return 'It may be a decision record, which is never published as a guide.';
    return /[\p{Cc}\\]/u.test(file) ? 'Its path has a control character or a backslash. Rename it.' : undefined;
  };
  const skipped = found.paths.flatMap((file) => {
    const message = findObjection(file);
    return message === undefined ? [] : { file, message };
  });
  return { ...found, paths: found.paths.filter((file) => findObjection(file) === undefined), skipped };
}

function describeHold({ project, path, cause }: GuideHold): string {
  if (cause === 'source') return 'It is the source of an entry that was retracted or hidden.';
  if (cause === 'redacted') return 'It was redacted.';
  return `It is hidden. To undo that: ${shellCommand`ctx hub unhide ${`${project}/${path}`}`}`;
}

/** @param text what a release applies to @returns undefined if an operator has released it */
function offerRelease(hold: HeldGuide, text: string, { request }: PassFacts): HeldGuide | undefined {
  const key = sha256Hex(`guide ${hold.file}\n${text}`).slice(0, 32);
  if (request.allowed.includes(key)) return undefined;
  const command = shellCommand`ctx hub mirror --allow ${`${request.settings.project}/${hold.file}`}`;
  return { ...hold, message: `${hold.message} To publish it anyway: ${command}`, key };
}

function findLineHold({ path, document }: Guide, bytes: Buffer, facts: PassFacts): HeldGuide | undefined {
  const lines = facts.withheldLines.find(document);
  if (lines.length === 0) return undefined;
  const message = describeWithheldLines(lines, decodeSource(bytes));
  return offerRelease({ file: path, reason: 'withdrawn', message }, lines.join('\n'), facts);
}

function findSecretHold({ path, title, document }: Guide, bytes: Buffer, facts: PassFacts): HeldGuide | undefined {
  const text = `${title}\n\n${document}`;
  const secret = findSecret(text);
  if (secret === undefined) return undefined;
  const line = findSecretLine(text, decodeSource(bytes));
  const problem = `It may contain a secret (${secret.kind})${line === undefined ? '' : ` on line ${line}`}.`;
  if (secret.isCtxToken) return { file: path, reason: 'secret', message: `${problem} Remove it.` };
  return offerRelease({ file: path, reason: 'secret', message: problem }, text, facts);
}

async function readChanged(facts: PassFacts, paths: readonly string[]) {
  const guides: Guide[] = [];
  const held: HeldGuide[] = [];
  const skipped: FileProblem[] = [];
  for (const [file, read] of await facts.tip.files.read(paths, MAX_GUIDE_BYTES)) {
    const skip = (message: string): number => skipped.push({ file, message });
    tryRead(() => {
      const guide = parseGuide(file, read());
      const hold = guide && (findLineHold(guide, read(), facts) ?? findSecretHold(guide, read(), facts));
      if (guide === undefined) skip('It has no text of its own.');
      else if (hold === undefined) guides.push(guide);
      else held.push(hold);
    }, skip);
  }
  return { guides, held, skipped };
}

async function plan(facts: PassFacts, known: GuideRequest): Promise<GuidePlan> {
  const {
    request,
    tip: { files },
  } = facts;
  const found = await findCandidates(facts);
  if (found.errors.length > 0) return publishNone(known, found.errors);
  const report = { ...NO_GUIDES, count: found.paths.length, isMoreThanReadme: isMoreThanReadme(found.paths) };
  if (request.settings.guides !== true) return { guides: report };

  const getBlob = (file: string): string => files.getBlob(file) ?? '';
  const getHash = (file: string): string => `${READER_VERSION} ${getBlob(file)}`;
  const isIndexed = (file: string): boolean => known.hashes.get(file) === getHash(file);
  const sizes = await readBlobSizes(request.clone, found.paths.map(getBlob));
  const { paths, warning = [] } = fitToLimits(found.paths, (file) => sizes.get(getBlob(file)) ?? 0);
  const changedPaths = paths.filter((file) => !isIndexed(file));
  const { active, sources } = await traceGuides(facts, paths, new Set(changedPaths), known);
  const { guides, held, skipped } = await readChanged(
    facts,
    changedPaths.filter((file) => !active.has(file)),
  );
  const published = new Set([
    ...paths.filter((file) => isIndexed(file) && !active.has(file)),
    ...guides.map(({ path }) => path),
  ]);
  const withdrawn = [...active].map(([file, hold]): HeldGuide => ({
    file,
    reason: 'withdrawn',
    message: describeHold(hold),
  }));
  return {
    guides: {
      ...report,
      count: published.size,
      indexedCount: guides.length,
      held: [...held, ...withdrawn],
      skipped: [...skipped, ...found.skipped],
      notes: [warning, found.notes].flat(),
    },
    guideUpdate: {
      changed: guides.map((guide) => ({ ...guide, hash: getHash(guide.path) })),
      removed: [...known.hashes.keys()].filter((file) => !published.has(file)),
      sources,
      isFirst: known.hashes.size === 0,
    },
  };
}

/** For a mirror without `--guides`, this only counts them. A limit that guides exceed doesn't stop the entries. */
export async function planGuides(facts: PassFacts, known: GuideRequest): Promise<GuidePlan> {
  if (known.refusal !== undefined) return publishNone(known, [known.refusal]);
  return plan(facts, known).catch(onHubError(({ message }) => publishNone(known, [message]), 'too_large'));
}
