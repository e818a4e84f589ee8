/** Decides which guides a pass publishes, removes and holds back. It parses only those that the index lacks. */
import { onHubError } from '../../../core/base/errors';
import { requireHead } from '../../../core/git/revisions';
import { shellCommand } from '../../../core/base/shell-quote';
import { listPages, type Pages } from '../../../core/guides/find-guides';
import type { Guide } from '../../../core/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/guides/limits';
import { countByFolder, countOmissions } from '../../../core/guides/page-summary';
import { explainReason } from '../../../core/guides/reasons';
import { parseGuide } from '../../../core/guides/parse-guide';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { findSecret, findSecretLine } from '../../../core/protocol/secret-scanner';
import { decodeSource } from '../../../core/records/formats/source-text';
import type { GuideHold } from '../../data-dir/guide-holds';
import type { GuideCheck } from '../../data-dir/mirror-list';
import type { FileProblem, GuideReport, GuideRequest, GuideUpdate, HeldGuide } from '../messages';
import { chooseGuides, type ChosenGuides, createRecordGuard } from './choose-guides';
import { listChapters, type PassFacts, traceGuides } from './guide-sources';
import { tryRead } from './tip-files';
import { describeWithheldLines } from './withheld-lines';

/** Increase this when the parser or the secret scanner changes, so that mirrors read their guides again. */
const READER_VERSION = 3;

interface GuidePlan {
  readonly guides: GuideReport;
  readonly guideUpdate?: GuideUpdate;
  readonly guideCheck?: GuideCheck | undefined;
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
  guideUpdate: { changed: [], removed: [...hashes.keys()], sources: [], chapters: [], isFirst: hashes.size === 0 },
});

function describeHold({ project, path, cause }: GuideHold): string {
  if (cause === 'source') return 'It is the source of an entry that was retracted or hidden.';
  if (cause === 'redacted') return 'It was redacted.';
  return `It is hidden. To undo that: ${shellCommand`ctx hub unhide ${`${project}/${path}`}`}`;
}

const toReleaseKey = (file: string, text: string): string => sha256Hex(`guide ${file}\n${text}`).slice(0, 32);

/**
 * @param text what a release applies to
 * @returns undefined if an operator has released it
 */
function offerRelease(hold: HeldGuide, text: string, { request }: PassFacts): HeldGuide | undefined {
  const key = toReleaseKey(hold.file, text);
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
  // Version 0.9.0 read no description, so its release doesn't cover a secret there.
  const former = parseGuide(path, bytes, true);
  const formerText = `${former?.title ?? ''}\n\n${former?.document ?? ''}`;
  const addedText = text.split('\n').filter((line) => !formerText.includes(line));
  if (facts.request.allowed.includes(toReleaseKey(path, formerText)) && findSecret(addedText.join('\n')) === undefined)
    return undefined;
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

const BAD_PATH = /[\p{Cc}\\]/u;

/** Lists the files that the team may expect to be published, because they are guides in a checkout or a setting names them. */
function listRefusals({ paths, leftOut }: ChosenGuides, { settings }: Pages): readonly FileProblem[] {
  const isNamed = (file: string): boolean => settings.added.some(({ matches }) => matches(file));
  const records = [...leftOut].filter(([file, omission]) => omission.leftOut === 'possible_record' && isNamed(file));
  const message = 'Its path has a control character or a backslash. Rename it.';
  return [
    ...records.map(([file]) => ({ file, message: explainReason('possible_record') })),
    ...paths.filter((file) => BAD_PATH.test(file)).map((file) => ({ file, message })),
  ];
}

async function plan(facts: PassFacts, known: GuideRequest): Promise<GuidePlan> {
  const { request, tip } = facts;
  const pages = await listPages(tip.files.toTree(), tip.records.files.taken);
  if (pages.errors.length > 0) return publishNone(known, pages.errors);
  const guard = await createRecordGuard(facts);
  const chosen = await chooseGuides(facts, pages, guard, known);
  const paths = chosen.paths.filter((file) => !BAD_PATH.test(file));
  const report = {
    ...NO_GUIDES,
    count: paths.length,
    isMoreThanReadme: isMoreThanReadme(paths),
    folders: countByFolder(paths),
    leftOut: countOmissions(chosen.leftOut.values()),
    awaitingCount: chosen.awaitingCount,
  };
  if (request.settings.guides !== true) return { guides: report };

  const getHash = (file: string): string => `${READER_VERSION} ${tip.files.getBlob(file) ?? ''}`;
  const isIndexed = (file: string): boolean => known.hashes.get(file) === getHash(file);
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
      folders: countByFolder([...published]),
      indexedCount: guides.length,
      held: [...held, ...withdrawn],
      skipped: [...skipped, ...listRefusals(chosen, pages)],
      notes: chosen.notes,
    },
    guideUpdate: {
      changed: guides.map((guide) => ({ ...guide, hash: getHash(guide.path) })),
      removed: [...known.hashes.keys()].filter((file) => !published.has(file)),
      sources,
      chapters: listChapters(facts, [...published], guard),
      isFirst: known.hashes.size === 0,
    },
    guideCheck: { commit: await requireHead(request.clone), pinnedPaths: chosen.pinnedPaths },
  };
}

/** For a mirror without `--guides`, this only counts them. A limit that guides exceed doesn't stop the entries. */
export async function planGuides(facts: PassFacts, known: GuideRequest): Promise<GuidePlan> {
  if (known.refusal !== undefined) return publishNone(known, [known.refusal]);
  return plan(facts, known).catch(onHubError(({ message }) => publishNone(known, [message]), 'too_large'));
}
