/** Replacements between imported decision records, and the statuses that they are read from. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { convertSources, parseSource } from '../../../../../core/integrations/import/convert-sources';
import { linkReplacements } from '../../../../../core/integrations/import/link-replacements';
import { sha256 } from '../../../../../core/machine/files/sha256';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { renderInput } from '../../../../../core/model/context-files/render';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { findSuccessorReference, findReplacedReferences } from '../../../../../core/model/lifecycle/references';

function convert(files: Readonly<Record<string, string>>) {
  const parsed = Object.entries(files).map(([source, text]) => parseSource({ source, text }, (file) => file in files));
  const converted = convertSources(parsed, { now: '2025-01-01-000000', commitDates: new Map(), sha256 });
  const { inputs, notices } = linkReplacements(converted.inputs);
  const titlesById = new Map(inputs.map(({ input }) => [input.id, input.title]));
  const records = inputs.map(({ input }) => {
    const content = parseContext('decision', renderInput(input)).entries[0]?.content ?? '';
    return {
      content,
      statusText: input.fields['status']?.replace(/h1-\w+/, 'id'),
      status: getDeclaredStage({ content }),
      successor: titlesById.get(findSuccessorReference(content)?.id ?? ''),
      replaces: findReplacedReferences(content).flatMap(({ id }) => titlesById.get(id) ?? []),
    };
  });
  const notes = [...converted.notices, ...notices].map(({ text }) => text).filter((text) => !text.includes('date'));
  const summary = records.map(({ status, successor, replaces }) => [status, successor, ...replaces].join(' ').trim());
  return { records, notes, summary: summary.map((line) => line.replaceAll('  ', ' replaces ')) };
}

/** A text that starts with `---` is front matter, one with `>` a notice, and one with `##` a section. */
function adr(title: string, text = 'Accepted'): string {
  const rest = '## Context\n\nIt is slow.\n\n## Decision\n\nWe change it.\n';
  if (text.startsWith('---')) return `${text}\n---\n\n# ${title}\n\n${rest}`;
  if (text.startsWith('##')) return `# ${title}\n\n${rest}\n${text}\n`;
  return `# ${title}\n\n${/^[>|*]/.test(text) ? '' : '## Status\n\n'}${text}\n\n${rest}`;
}

const convertPair = (older: string, newer = 'Accepted') =>
  convert({ 'adr/0001-use-cron.md': adr('1. Cron', older), 'adr/0002-use-a-queue.md': adr('2. Queue', newer) });

const LINKED = ['obsolete Queue', 'current replaces Cron'];
const TO_OLD = '[1. Cron](0001-use-cron.md)';
const TO_NEW = '[2. Queue](0002-use-a-queue.md)';

describe('replacements between imported records', () => {
  it('are read from the old record', () => {
    const references = [TO_NEW, 'ADR-0002', 'ADR 2', 'adr2', '2', '0002', '#2', '2. Queue', 'Queue', '"Queue"']
      .concat('0002-use-a-queue.md', '`adr/0002-use-a-queue.md`', '[[0002-use-a-queue]]', '[ADR-2]', '**ADR-002**')
      .concat(
        'ADR [2](./0002-use-a-queue.md#decision)',
        '[it](/adr/0002-use-a-queue.md)',
        '[it](0002-use-a-queue.html)',
      )
      .concat('[it][new]\n\n[new]: 0002-use-a-queue.md', '[it](https://example.org/blob/main/adr/0002-use-a-queue.md)')
      .concat('[renamed](0002-queue.md)', '[renumbered](0007-use-a-queue.md)', 'ADR 2 for performance reasons');
    const texts = [
      ...references.map((reference) => `Superseded by ${reference}`),
      ...['Accepted\n\nSuperceded by ADR 2', '- 2024-01-05: Accepted\n- 2025-01-05: Superseded by ADR 2'],
      ...['Replaced by ADR 2', 'Deprecated in favor of ADR 2', 'Superseded, see ADR 2', 'Superseded → ADR-2'],
      ...['Superseded (ADR-2)', 'Superseded on 2025-01-05 by ADR 2', 'Superseded on March 4, 2025 by ADR 2'],
      ...['~~Accepted~~ Superseded by ADR 2', 'Superseded by:\n\n- ADR 2', `Superseded by\n${TO_NEW}`],
      ...['Ersetzt durch ADR-2', 'Remplacé par ADR-2', 'This decision has been superseded by ADR 2.'],
      ...['superseded-by: 2', 'superseded_by: "0002"', 'supersededBy: [ADR-2]', 'replaced by:\n  - 2'].map(
        (setting) => `---\nstatus: accepted\n${setting}`,
      ),
      `---\nstatus: superseded by ${TO_NEW} (was: amended in part by 3)`,
      ...[`> **Superseded by ${TO_NEW}.** It was slow.`, '> **Note:** This ADR is superseded by ADR 2.'],
      ...[`**Superseded by:** ${TO_NEW}`, `* Status: superseded by ${TO_NEW}`, `## Superseded by\n\n${TO_NEW}`],
      `## Links\n\n* Superseded by ${TO_NEW}`,
      `| Status | Date |\n|---|---|\n| Superseded by ${TO_NEW} | 2024-01-19 |`,
      `| Date | Status | Superseded by |\n|---|---|---|\n| 2024-01-19 | Superseded | ${TO_NEW} |`,
      `| Field | Value |\n|---|---|\n| Status | Superseded by ${TO_NEW} |`,
      `| Status | Date |\n|---|---|\n| [Superseded by ADR 2](0002-use-a-queue.md) | 2024-01-19 |`,
      '[Superseded](0002-use-a-queue.md)',
      'Superseded by <a href="0002-use-a-queue.md">it</a>',
      `| Ticket | Status |\n|---|---|\n| [7](../tickets/7.md) | Superseded by ${TO_NEW} |`,
    ];
    const isWrong = (text: string): boolean => {
      const { summary, notes } = convertPair(text);
      return summary.join() !== LINKED.join() || notes.length > 0;
    };
    assert.deepEqual(texts.filter(isWrong), []);
  });

  it('are read from the new record', () => {
    const texts = [
      ...[`Accepted\n\nSupersedes ${TO_OLD}`, 'Accepted; supersedes ADR-0001', 'Accepted (replaces ADR 1)'],
      ...['Supersedes 1', 'Accepted and supersedes ADR 1', 'Accepted\nSupersedes: 0001', 'Akzeptiert, ersetzt ADR-1'],
      ...['---\nsupersedes: 1', '---\nreplaces: [0001-use-cron.md]', '---\nsupersedes:\n  - ADR-0001'],
      ...[`**Replaces**: ${TO_OLD}`, `## Supersedes\n\n- ${TO_OLD}`, `## Links\n\n* Supersedes ${TO_OLD}`],
      `## Consequences\n\nIt is faster. This decision **supersedes ${TO_OLD}**.`,
      '## Links\n\n- Supersedes:\n  - ADR 1',
      'Accepted. Supersedes the ADR 1 decision, which only worked by day.',
      '## More Information\n\n- Supersedes: `adr/0001-use-cron.md`',
      `| Status | Supersedes |\n|---|---|\n| Accepted | ${TO_OLD} |`,
    ];
    const isWrong = (text: string): boolean => {
      const { summary, notes } = convertPair('Accepted', text);
      return summary.join() !== LINKED.join() || notes.length > 0;
    };
    assert.deepEqual(texts.filter(isWrong), []);
  });

  it('leave the old record current if only a part is replaced, or if the sentence is about something else', () => {
    const olderTexts = [
      ...['Superseded in part by', 'Partially superseded by', 'Superseded (in part) by', 'Superseded, in part, by']
        .concat('superseded-in-part by', 'Superseded partly by', 'Amended by', 'Extended by', 'Teilweise ersetzt durch')
        .flatMap((words) => [`${words} ${TO_NEW}`, `Accepted\n\n${words} ADR 2`, `> **${words}** ${TO_NEW}`]),
      ...[`Superseded by ${TO_NEW} (in part)`, 'Superseded by ADR 2 in part.', 'Superseded by ADR 2 (section 3 only)'],
      ...['**Superseded in part by**: 2', '**Superseded by**: ADR 2 (partially)', '---\npartially_superseded_by: 2'],
      '- 2024-01-05: Superseded by ADR 2\n- 2025-01-05: Reinstated',
    ];
    const newerTexts = [
      ...[
        'Amends',
        'Extends',
        'Partially supersedes',
        'Supersedes (in part):',
        'Supersedes parts of',
        'Does not replace',
      ]
        .concat('May one day supersede', 'ADR 7 supersedes', 'Supersedes nothing; extends')
        .map((words) => `Accepted\n\n${words} ${TO_OLD}`),
      ...[
        ' §3',
        "'s retry rule",
        ' in part',
        ' (section 2)',
        ' for uploads',
        ' — **uploads only** (the rest stands)',
      ].map((limit) => `> Supersedes ADR 1${limit}`),
      ...[
        'This supersedes the ADR-0001 retry limits: they were too low.',
        'Replaces 1 server.',
        'We wrote a tool that\nreplaces ADR 1.',
        '```\nSupersedes ADR 1\n```',
      ].map((text) => `## Notes\n\n${text}`),
      `---\nsupersedes: 1\nstatus: "Accepted. Supersedes the retry parts of ${TO_OLD}"`,
      ...['---\nsupersedes: none', '---\nsupersedes: []', '**Supersedes**: N/A', '**Superseded by**: —'],
    ];
    const isWrong = (older: string, newer: string): boolean => {
      const { summary, notes } = convertPair(older, newer);
      return summary.join() !== 'current,current' || notes.length > 0;
    };
    assert.deepEqual(
      [
        ...olderTexts.filter((text) => isWrong(text, 'Accepted')),
        ...newerTexts.filter((text) => isWrong('Accepted', text)),
      ],
      [],
    );
    assert.deepEqual(convertPair('Proposed; amended in part by ADR 2').summary, ['proposed', 'current']);
    assert.deepEqual(convertPair('Superseded by ADR 2, partly because it was slow').summary, LINKED);
  });

  it("don't continue in the next item of a list", () => {
    const { summary } = convert({
      'adr/0001-use-cron.md': adr('1. Cron'),
      'adr/0002-use-a-queue.md': adr('2. Queue'),
      'adr/0003-events.md': adr(
        '3. Events',
        `## Related\n\n- **Supersedes** ${TO_OLD} — the jobs\n- ${TO_NEW} — stays`,
      ),
    });
    assert.deepEqual(summary, ['obsolete Events', 'current', 'current replaces Cron']);
  });

  it('believe an old record that says it was only replaced in part, and report the disagreement', () => {
    const { summary, notes } = convertPair('Superseded in part by ADR 2', 'Accepted\n\nSupersedes ADR 1');
    assert.deepEqual(summary, ['current', 'current']);
    assert.match(notes.join(), /replaces adr\/0001-use-cron\.md, but that record says that it still applies/);
  });

  it('wait while the new record is a proposal, and never happen if it was rejected', () => {
    const waiting = ['current', 'proposed replaces Cron'];
    assert.deepEqual(convertPair('Accepted', 'Proposed\n\nSupersedes ADR 1').summary, waiting);
    for (const text of [
      `Superseded by ${TO_NEW}`,
      '---\nstatus: superseded\nsuperseded_by: 2',
      '> Superseded by ADR 2',
    ]) {
      const { summary, notes, records } = convertPair(text, 'Proposed');
      assert.deepEqual(summary, waiting, text);
      assert.match(notes.join(), /only proposed, so the record counts as current/);
      assert.match(records[0]?.content ?? '', /\*\*Proposed change\*\*: .*2/);
    }
    assert.equal(convertPair('Deprecated\n\nSuperseded by ADR 2', 'Proposed').summary[0], 'obsolete');
    assert.equal(convertPair('Accepted', 'Rejected\n\nSupersedes ADR 1').summary[0], 'current');
  });

  it('keep dates and reasons, and say nothing twice', () => {
    const getStatuses = (older: string, newer?: string) =>
      convertPair(older, newer).records.map(({ statusText }) => statusText);
    assert.deepEqual(getStatuses(`Accepted\n\nSuperseded by ${TO_NEW}`, `Accepted\n\nSupersedes ${TO_OLD}`), [
      'Superseded by (id) "Queue"',
      'Accepted',
    ]);
    assert.deepEqual(getStatuses(`Superseded by:\n\n- ${TO_NEW}`, `Accepted\n\nSupersedes:\n\n- ${TO_OLD}`), [
      'Superseded by (id) "Queue"',
      'Accepted',
    ]);
    assert.equal(
      getStatuses('Superseded by ADR 2, because cron was slow.')[0],
      'Superseded by (id) "Queue", because cron was slow.',
    );
    assert.equal(
      getStatuses('Accepted on 2024-01-05', 'Supersedes 1')[0],
      'Superseded by (id) "Queue"\n\nAccepted on 2024-01-05',
    );
  });

  it('follow chains and lists, and report a cycle', () => {
    const convertAll = (...texts: readonly string[]) =>
      convert(
        Object.fromEntries(texts.map((text, index) => [`adr/000${index + 1}-x.md`, adr('ABCD'.charAt(index), text)])),
      );
    assert.deepEqual(convertAll('Accepted', 'Supersedes 1', 'Supersedes 2').summary, [
      'obsolete B',
      'obsolete C A',
      'current replaces B',
    ]);
    for (const list of ['ADR 1, ADR 2 and ADR 3', 'ADRs 1, 2, and 3', '\n\n- [A](0001-x.md): slow\n- ADR 2 (old)\n- 3'])
      assert.equal(
        convertAll('Accepted', 'Accepted', 'Accepted', `Accepted. Supersedes ${list}`).summary[3],
        'current replaces A B C',
        list,
      );
    assert.deepEqual(convertAll('Superseded by 2 and 3', 'Accepted', 'Accepted').summary, [
      'obsolete B',
      'current replaces A',
      'current',
    ]);
    for (const list of ['ADR 1 (partially), ADR 2', 'ADR 2 and ADR 1 (section 3)'])
      assert.deepEqual(convertAll('Accepted', 'Accepted', `Supersedes ${list}`).summary, [
        'current',
        'obsolete C',
        'current replaces B',
      ]);
    const cycle = convertAll('Supersedes 2', 'Supersedes 1');
    assert.deepEqual(cycle.summary, ['current', 'current']);
    assert.match(cycle.notes.join(), /replace each other/);
  });

  it('keep a reference as text, and say so, if it matches no record or several', () => {
    const references = ['ADR 9', 'RFC 2', 'ADR 1', 'the new platform', '[ADR 2](0002-other-topic.md)'].concat(
      '[ADR 2](https://example.org/other/adr/0002-x.md)',
      '[ADR 2](../billing/adr/0002-use-a-queue.md)',
    );
    for (const reference of references) {
      const { summary, notes, records } = convertPair(`Superseded by ${reference}`);
      assert.deepEqual(summary, ['obsolete', 'current'], reference);
      assert.match(notes.join(), /matches no other record/, reference);
      assert.ok(records[0]?.content.includes(/\w[\w ]+/.exec(reference)?.[0] ?? '?'), reference);
    }
    const { summary, notes } = convert({
      'adr/0001-a.md': adr('A'),
      'adr/0001-b.md': adr('B'),
      'adr/0002-c.md': adr('C', 'Accepted\n\nSupersedes ADR 1'),
    });
    assert.deepEqual(summary, ['current', 'current', 'current']);
    assert.match(notes.join(), /"ADR 1" matches several records, such as adr\/0001-a\.md and adr\/0001-b\.md/);
  });

  it("look for a number in the record's own folder, archive or log", () => {
    const log =
      '# Decisions\n\n## D-001: E\n\nStatus: Superseded by D-002\n\nDecision: Cron.\n\n## D-002: F\n\nStatus: Accepted\n\nDecision: A queue.\n';
    const { summary, notes } = convert({
      'api/adr/archive/0001-a.md': adr('A', 'Superseded by ADR 2'),
      'api/adr/0002-b.md': adr('B'),
      'web/adr/0001-c.md': adr('C', 'Superseded by ADR 3'),
      'api/adr/0003-d.md': adr('D'),
      'DECISIONS.md': log,
    });
    assert.deepEqual(summary, [
      'obsolete B',
      'current replaces A',
      'obsolete',
      'current',
      'obsolete F',
      'current replaces E',
    ]);
    assert.equal(notes.length, 1);
  });

  it('lose no other words and form no cycle, whatever the records say', async () => {
    const pieces = [
      'Superseded by ',
      'Supersedes ',
      'Accepted',
      'Proposed',
      ' in part',
      TO_OLD,
      TO_NEW,
      'ADR 1',
      '2',
    ].concat('\n', '\n\n', '\n* ', ', ', '. ', ': ', '(', ')', '[', '**', 'a~~', ' § ', ' § ', '\n\n## Links\n\n');
    const text = fc.array(fc.constantFrom(...pieces), { maxLength: 9 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(text, text, (older, newer) => {
        let count = 0;
        const [first = '', second = ''] = [older, newer].map((part) =>
          part.replaceAll('§', () => `and word${count++}q too`),
        );
        const { records } = convertPair(`\n${first}`, `\n${second}`);
        const kept = records.map(({ content }) => content).join();
        assert.equal(new Set(kept.match(/word\d+q/g)).size, count);
        for (const { successor, status } of records) if (successor !== undefined) assert.equal(status, 'obsolete');
        assert.ok(records.some(({ successor }) => successor === undefined));
      }),
      { numRuns: 300, seed: 1 },
    );
  });

  it('link a long chain', () => {
    const files = Array.from(
      { length: 500 },
      (_, index) => [`adr/${1000 + index}-x.md`, adr(`R${index}x`, `Supersedes ADR ${999 + index}`)] as const,
    );
    const { summary } = convert(Object.fromEntries(files));
    assert.deepEqual(
      summary.filter((line) => !line.startsWith('obsolete R')),
      ['current replaces R498x'],
    );
  });
});

describe('a status that a record gives twice', () => {
  for (const [setting, section, expected] of [
    ['accepted', '**Accepted**.', '**Accepted**.'],
    ['Accepted', 'Accepted on 2024-01-05\n\nBy the team', 'Accepted on 2024-01-05\n\nBy the team'],
    ['accepted (2024-01-05)', '✅ Accepted', 'Accepted (2024-01-05)'],
    ['superseded by ADR-0009', 'Superseded by ADR 9', 'Superseded by ADR 9'],
    ['proposed', 'Accepted', 'Proposed\n\nAccepted'],
  ] as const)
    it(`is shown once for "${setting}", unless the two differ`, () => {
      const { records } = convert({ 'adr/0001-a.md': `---\nstatus: ${setting}\n---\n${adr('A', `\n${section}`)}` });
      assert.equal(records[0]?.statusText, expected);
    });
});
