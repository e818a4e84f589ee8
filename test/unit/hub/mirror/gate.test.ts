/** Each guard and each exemption of the gate, and the merge of what is withheld. */

import assert from 'node:assert/strict';
import { sha256 } from '../../../../core/machine/files/sha256';
import { encodeJsonString, hashContent } from '../../../../core/model/protocol/log-line';
import { formatToken } from '../../../../core/model/protocol/token';
import type { GuideHold } from '../../../../hub/state/guide-holds';
import { listFormerlyReleased } from '../../../../hub/stored-forms/guide-releases';
import type { Candidate, Exemptions, MirroredEntry } from '../../../../hub/withholding/candidate';
import { listErasedLines } from '../../../../hub/withholding/comparable-lines';
import { hashAll, type Remembered } from '../../../../hub/withholding/erased-hashes';
import { askGate } from '../../../../hub/withholding/gate';
import { toReleaseKey } from '../../../../hub/withholding/guide-releases';
import { mergeWithheld } from '../../../../hub/withholding/merge-withheld';
import { WithheldText } from '../../../../hub/withholding/withheld-text';
import { secretSamples } from '../../../support/secret-samples';

const LINE = 'Initech still owes us for the March invoice.';
const CLEAN = 'Every job waits for its turn in the queue.';
const SHORT = 'Fire Bob';
const SECRET = secretSamples(1)[0]?.text ?? '';
const CTX_TOKEN = formatToken({ kind: 'cli', id: 'a'.repeat(16), secret: 'b'.repeat(64) });
const PATH = 'docs/debts.md';

const erased: Remembered[] = [
  ...listErasedLines(LINE).map((line) => `line ${line}` as const),
  `page ${SHORT}`,
  'body pin4711',
];
const withheld = new WithheldText({
  groups: [{ project: 'shop', by: 'writer', key: 'key', hashes: hashAll('key', erased) }],
  versions: [
    { id: 'gone', sequence: 1, hash: hashContent(sha256, encodeJsonString(SHORT)) },
    { id: 'hidden', sequence: 2, hiddenContent: 'Gate\n\nPIN 0815' },
  ],
  guideHolds: [],
  isReadable: () => false,
});

const GONE = { id: 'gone', isWithheld: true };
const REDACTION: GuideHold = { project: 'shop', path: PATH, cause: 'redacted', at: 'May', hasErasedLines: true };

const entry = (text: string, facts: Partial<MirroredEntry> = {}): Candidate => ({
  kind: 'mirrored entry',
  source: { text },
  previous: undefined,
  formerTexts: [],
  withheldParts: [],
  isFormerChapter: false,
  ...facts,
});
const job = (text: string): Candidate => ({ kind: 'job entry', source: { text }, nameHold: (lines) => lines.join() });
const guide = (text: string, ...holds: GuideHold[]): Candidate => ({
  kind: 'guide',
  path: PATH,
  holds,
  source: { text },
  listReadings: () => [text],
});
const IMAGE = { kind: 'image', path: 'a.png', blob: 'blob' } as const;
const PAGE = { kind: 'page', mayBeRecord: false, isAmongRecords: false, owners: [] } as const;

const findHold = (candidate: Candidate, exemptions: Exemptions = {}) =>
  askGate({ ...candidate, exemptions }, withheld).hold;

/** Releases what the candidate is held back for now. */
function release(candidate: Candidate): Exemptions {
  const keys = findHold(candidate)?.releaseKey?.split(' ') ?? assert.fail('It has no release key');
  return { isReleased: (key) => keys.includes(key) };
}

const RELEASABLE: Record<string, Candidate> = {
  'an erased line': entry(LINE),
  'a secret': entry(SECRET),
  "a withheld entry's next version": entry(CLEAN, { previous: GONE }),
  'a whole text': entry(SHORT),
  'an erased body under a new title': entry('Door\n\nPIN 4711'),
  'a hidden body under a new title': entry('Door\n\nPIN 0815'),
  'a whole text as it was read then': entry(CLEAN, { formerTexts: [SHORT] }),
  'a record after a retracted draft': entry(CLEAN, { record: { newest: GONE, listLegacyTexts: () => [] } }),
  'a record in its former layout': entry(CLEAN, { record: { newest: undefined, listLegacyTexts: () => [SHORT] } }),
  'a record with a withheld part': entry(CLEAN, { withheldParts: ['gone'] }),
  "a deleted record's chapter": entry(CLEAN, { isFormerChapter: true }),
  'an erased line from the share job': job(LINE),
  'an erased line in a guide': guide(LINE),
  'a line as it was read then': {
    kind: 'guide',
    path: PATH,
    holds: [],
    source: { text: CLEAN, readFormerText: () => LINE },
  },
  'a cleaned guide': guide(CLEAN, REDACTION),
  'a published guide that was just redacted': { kind: 'guide', path: PATH, holds: [REDACTION], isPublished: true },
  "a withheld page's image": { ...IMAGE, withheldPages: new Map([['entry gone', ['blob']]]) },
  'an erased line in an SVG': { ...IMAGE, source: { text: LINE } },
};

const FINAL: Record<string, Candidate> = {
  'a hidden guide': guide(CLEAN, { project: 'shop', path: PATH, cause: 'hidden' }),
  "a withheld entry's source": guide(CLEAN, { project: 'shop', path: PATH, cause: 'source', entry: 'gone' }),
  "a redacted guide that wasn't cleaned": guide(SHORT, REDACTION),
  'a ctx token in a guide': guide(CTX_TOKEN),
  'a record as a guide': { ...PAGE, mayBeRecord: true },
  'a page whose exclusion may have broken': { ...PAGE, mayBeExcluded: true },
  'a chapter without a record': { ...PAGE, isAmongRecords: true },
  "an unpublished record's chapter": { ...PAGE, owners: [{ isPublished: true }, { isPublished: false }] },
  "a deleted image's namesake": { ...IMAGE, isShadowed: true },
};

/** Each exemption, with a candidate that it lets through and one that it doesn't. */
const EXEMPTIONS: readonly (readonly [Exemptions, covered: Candidate, other?: Candidate])[] = [
  [{ hasSharedSecrets: true }, entry(SECRET), entry(LINE)],
  [{ hasPublishedText: true }, entry(SHORT), entry(SHORT, { previous: GONE })],
  [{ leavesSecretsToSender: true }, job(SECRET), job(`${SECRET}\n\n${LINE}`)],
  [{ isAdoptionReport: true }, entry(LINE), entry(SECRET)],
  [{ isDuplicate: true }, job(LINE)],
  [{ keepsLine: () => true }, guide(LINE), guide(SECRET)],
];

describe('the gate', () => {
  it('lets through what has nothing to do with anything withheld', () => {
    const chapter = { ...PAGE, isAmongRecords: true, owners: [{ isPublished: true }] };
    for (const candidate of [entry(CLEAN), job(CLEAN), guide(CLEAN), IMAGE, PAGE, chapter])
      assert.equal(findHold(candidate), undefined, candidate.kind);
  });

  for (const [name, candidate] of Object.entries(RELEASABLE)) {
    it(`holds back ${name} until it is released`, () => {
      assert.doesNotMatch(findHold(candidate)?.message ?? assert.fail('It goes out'), /Initech|Bob/);
      assert.equal(findHold(candidate, release(candidate)), undefined);
    });
  }

  for (const [name, candidate] of Object.entries(FINAL)) {
    it(`holds back ${name}, and offers no release`, () => {
      const hold = findHold(candidate, { isReleased: () => true }) ?? assert.fail('It goes out');
      assert.equal(hold.releaseKey, undefined);
    });
  }

  for (const [exemptions, covered, other] of EXEMPTIONS) {
    it(`lets through only what ${Object.keys(exemptions).join()} covers`, () => {
      assert.ok(findHold(covered));
      assert.equal(findHold(covered, exemptions), undefined);
      if (other !== undefined) assert.ok(findHold(other, exemptions));
    });
  }

  it('needs a new release after an edit of an entry, or another erasure', () => {
    const released = release(entry(LINE));
    assert.ok(findHold(entry(`${LINE}\n\n${CLEAN}`), released));
    assert.ok(findHold(entry(LINE, { previous: GONE }), released));
    assert.ok(findHold(guide(CLEAN, { ...REDACTION, at: 'June' }), release(guide(CLEAN, REDACTION))));
  });

  it("needs a release for each text of a guide if it doesn't know what was redacted", () => {
    const unknown = { ...REDACTION, hasErasedLines: undefined };
    assert.equal(findHold(guide('Another text', REDACTION), release(guide(CLEAN, REDACTION))), undefined);
    assert.ok(findHold(guide('Another text', unknown), release(guide(CLEAN, unknown))));
  });

  it('lets a redaction cancel kept lines, and a release of 0.9.0', () => {
    assert.match(findHold(guide(LINE, REDACTION), { keepsLine: () => true })?.message ?? '', /Line 1 was/);

    const isReleased = (key: string): boolean => key === toReleaseKey(PATH, SECRET);
    const former: Exemptions = {
      listFormerlyReleased: (findings) => listFormerlyReleased(PATH, findings, SECRET, isReleased),
    };
    assert.equal(findHold(guide(SECRET), former), undefined);
    assert.match(findHold(guide(SECRET, REDACTION), former)?.message ?? '', /secret/);
  });
});

describe('a merge of what is withheld', () => {
  const mirror = { project: 'shop', folder: '' };
  const group = { project: 'shop', by: 'writer', key: 'old', hashes: hashAll('old', erased) } as const;
  const earlier = {
    mirrors: [{ ...mirror, unpublishedRecords: ['docs/1.md'], shadowedImages: ['a'] }],
    holds: [REDACTION],
    erasedLines: [group],
  };

  it('keeps what either side has', () => {
    const hide = { project: 'shop', path: 'b.md', cause: 'hidden' } as const;
    const otherGroup = { ...group, key: 'new' };
    const later = {
      mirrors: [{ ...mirror, unpublishedRecords: ['docs/2.md'], shadowedImages: ['b'] }],
      holds: [hide],
      erasedLines: [otherGroup],
    };
    const merged = mergeWithheld(earlier, later);
    const lists = { unpublishedRecords: ['docs/1.md', 'docs/2.md'], shadowedImages: ['a', 'b'] };
    assert.deepEqual(merged.mirrors, [{ ...mirror, ...lists }]);
    assert.deepEqual(merged.holds, [REDACTION, hide]);
    assert.deepEqual(merged.erasedLines?.map(({ key }) => key).sort(), ['new', 'old']);
  });

  it('follows the files to another folder', () => {
    const moved = { ...mirror, folder: 'docs', unpublishedRecords: [] };
    const { mirrors, holds } = mergeWithheld(earlier, { mirrors: [moved] });
    assert.deepEqual(mirrors[0]?.unpublishedRecords, ['1.md', 'docs/1.md']);
    assert.deepEqual(holds, [REDACTION, { ...REDACTION, path: 'debts.md' }]);
  });
});
