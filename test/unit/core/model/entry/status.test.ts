import assert from 'node:assert/strict';
import fs from 'node:fs';
import { getDeclaredStage } from '../../../../../core/model/entry/status';

const linesOf = (name: string): readonly string[] =>
  fs.readFileSync(`test/support/fixtures/${name}`, 'utf8').trim().split('\n');

const withStatus = (status: string): string => `Store dates in UTC\n\n**Status**: ${status}\n\n**Context**: Two clocks`;

/** Returns the cases whose status differs from the expected one. */
const misread = (cases: readonly (readonly [wanted: string, content: string])[]): readonly string[] =>
  cases.flatMap(([wanted, content]) => {
    const found = getDeclaredStage({ content });
    return found === wanted ? [] : [`${found}, not ${wanted}: ${content}`];
  });

describe('entry status', () => {
  const statuses = linesOf('statuses.tsv').map((line): [string, string] => {
    const [wanted = '', status = ''] = line.split('\t');
    return [wanted, status.replaceAll(String.raw`\n`, '\n')];
  });

  it('is parsed from the status field in ten languages', () => {
    assert.deepEqual(misread(statuses.map(([wanted, status]) => [wanted, withStatus(status)])), []);
  });

  it('ignores letter case, bold markup, a trailing period and a leading label', () => {
    const oneLine = statuses.filter(([, status]) => /^[\p{L}\p{N} ]+$/u.test(status));
    const forms = [(text: string) => text.toUpperCase(), (text: string) => `**${text}**`, (text: string) => `${text}.`];
    for (const form of forms) {
      assert.deepEqual(misread(oneLine.map(([wanted, status]) => [wanted, withStatus(form(status))])), []);
    }
    assert.deepEqual(misread(oneLine.map(([wanted, status]) => [wanted, `A title\n\n**Statut:** ${status}`])), []);
  });

  it('is not changed by a remark about something else, but is by a later status', () => {
    const remarks = [
      'The spreadsheet that we used to send by mail each week is\nsuperseded by this export.',
      'The old sheet was\nreplaced by the export.',
      'We talked to the vendor for a long time about the two interfaces they had\ndeprecated in 2019.',
      'Supersedes ADR 3 (deprecated).',
      'The old export, deprecated in 2019, is no part of it.',
      'An example:\n\n```\nSuperseded\n```',
    ];
    const steps = [
      'Superseded by 9',
      'This decision was\nsuperseded by 9.',
      'After the move to Kafka, this decision is superseded by 9.',
      'Update (superseded by 9)',
      'Accepted for now\nSuperseded by 9',
      'accepted by the whole architecture board after a long meeting\nsuperseded by 9',
    ];
    const cases = [
      ...remarks.map((text) => ['current', text] as const),
      ...steps.map((text) => ['obsolete', text] as const),
    ];
    assert.deepEqual(misread(cases.map(([wanted, text]) => [wanted, withStatus(`Accepted\n\n${text}`)])), []);
    assert.equal(getDeclaredStage({ content: withStatus('Draft\n* Deciders:\n  * Ada') }), 'proposed');
  });

  it('is unaffected by status words in the body text', () => {
    const places = [withStatus, (text: string) => text, (text: string) => `A title\n\n${text}`];
    const cases = linesOf('status-mentions.txt').flatMap((text) =>
      places.map((place) => ['current', place(text)] as const),
    );
    assert.deepEqual(misread(cases), []);
  });

  it('is also parsed from other fields, title markers and notices below the title, but not from code', () => {
    const fence = '```';
    assert.deepEqual(
      misread([
        ['obsolete', 'Use moment.js\n\n**Status**: Accepted\n\n**Superseded by**: 12'],
        ['obsolete', 'Use moment.js\n\n**Deprecated**: 2024-05-05'],
        ['current', 'Use moment.js\n\n**Deprecated**: no'],
        ['current', 'Use moment.js\n\n**Supersedes**: 12'],
        ['current', 'Use moment.js\n\n**Rejected because**:\n- **It is old** and large'],
        ['current', 'Use moment.js\n\n**Negative:**\n\n- **Size**: it is large'],
        ['obsolete', '~~Use moment.js~~'],
        ['obsolete', '[Superseded] Use moment.js'],
        ['obsolete', 'DEPRECATED: Use moment.js'],
        ['obsolete', 'Use moment.js (obsolete)'],
        ['obsolete', 'moment.js を使う【廃止】'],
        ['proposed', '[Draft] Use moment.js'],
        ['obsolete', 'Use moment.js\n\n> ⚠️ **Superseded** by [12](12.md)'],
        ['obsolete', 'Use moment.js\n\nNote: this decision was replaced by 12.'],
        ['current', `How we write statuses\n\n${fence}\n**Status**: Superseded by 12\n${fence}`],
        ['current', 'Use moment.js\n\n**Status**: Proposed | Accepted | Rejected | Superseded'],
        ['current', 'Use moment.js'],
      ]),
      [],
    );
  });

  it('is obsolete for every entry that has a newer version', () => {
    assert.equal(getDeclaredStage({ content: withStatus('Accepted'), superseded_by: 'b' }), 'obsolete');
  });
});
