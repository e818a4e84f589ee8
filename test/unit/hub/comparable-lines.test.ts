import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { listComparableLines, listErasedLines } from '../../../hub/withholding/comparable-lines';

const matches = (erased: string, other: string): boolean =>
  listComparableLines(other).some((line) => listErasedLines(`Title\n\n${erased}`).includes(line));

describe('the lines that an erasure remembers', () => {
  it('include code that looks like a heading or a field, and a title that is the whole entry', () => {
    const texts = [
      'Login\n\n```sh\n# log in with falcon meadow\n```',
      'Login\n\n```yaml\nphrase: falcon meadow\n---\n```',
      'Login\n\nsource: postgres://app:falconmeadow@db',
      'The phrase is falcon meadow\n\n**Questions**: How do I open the door?',
    ];
    for (const text of texts) assert.match(listErasedLines(text).join(), /falconmeadow/, text);
  });

  it('leave out headings, short lines and what ctx fills in, and keep the form that hubs have hashed', () => {
    const text =
      'A rather long title\n\n### A rather long heading\n\nDate: 2025-01-05\n\n**About**: `src/jobs/queue.ts`\n\n**Context**: Ünïcode *stays*, 42 times.';
    assert.deepEqual(listErasedLines(text), ['ünïcodestays42times']);
  });

  it('match a paragraph or list item however it is wrapped', async () => {
    const words = fc.array(fc.constantFrom('ledger', 'Vandelay,', '`close`', '2024.', '-', 'é'), { minLength: 12 });
    const wrap = (text: string, width: number, indent: string): string =>
      text.replaceAll(new RegExp(`(.{${width},}?) `, 'g'), `$1\n${indent}`);
    const width = fc.integer({ min: 10, max: 200 });
    const property = fc.property(
      words,
      width,
      width,
      fc.constantFrom('', '> ', '- '),
      (list, before, after, marker) => {
        // In a list, a line that starts like an item is one.
        const text = `${marker}We close the quarter ${list.filter((word) => marker !== '- ' || !/^[\d-]/.test(word)).join(' ')}`;
        const indent = marker === '- ' ? '  ' : marker;
        const erased = listErasedLines(`Title\n\n${wrap(text, before, indent)}`);
        const other = `# Other\n\n${marker === '- ' ? '- Another item\n' : ''}${wrap(text, after, indent)}`;
        return listComparableLines(other).some((line) => erased.includes(line));
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  it('match a rewrapped paragraph in a note or in HTML, in both directions', () => {
    const plain = 'We close the ledger of Vandelay on the last day of each quarter.';
    const wrapped = plain.replace(' on ', '\non ');
    const indent = (prefix: string): string => wrapped.replaceAll(/^/gm, prefix);
    const forms = [
      `> [!NOTE]\n${indent('> ')}`,
      `!!! warning "Ask first"\n${indent('    ')}`,
      `:::tip\n${wrapped}\n:::`,
      `:::{note}\n${wrapped}\n:::`,
      `{% hint style="info" %}\n${wrapped}\n{% endhint %}`,
      `{{< note >}}\n${wrapped}\n{{< /note >}}`,
      `${wrapped}\n{: .warning }`,
      `<div class="note">\n${wrapped}\n</div>`,
      `<p>${plain}</p>`,
      `<ul>\n<li>${wrapped.replace('Vandelay', '<b>Vandelay</b>')}</li>\n</ul>`,
    ];
    assert.deepEqual(
      forms.filter((form) => !matches(plain, form) || !matches(form, plain)),
      [],
    );
  });

  it('match a sentence that was moved, labeled or joined with other text, in both directions', () => {
    const sentence = 'We close the ledger of Vandelay on the last day of each quarter';
    const paragraph = `Be careful. ${sentence.replace(' on ', '\non ')}. Then go home.`;
    const forms = [
      `Be careful.\n\n${sentence}. Then go home.`,
      `- Be careful\n- ${sentence}\n- Then go home`,
      `1. ${sentence}! Ask Sam.`,
      `> “Why?” ${sentence.toLowerCase()}.`,
      ...['**Note:**', '**Note**:', 'NOTE:', '**Note**', 'Note -', '[Note]'].map((label) => `${label} ${sentence}.`),
      `| Topic | Rule |\n|---|---|\n| General | ${sentence} |`,
      `<table><tr><td>General</td><td>${sentence}</td></tr></table>`,
    ];
    assert.deepEqual(
      forms.filter((form) => !matches(paragraph, form) || !matches(form, paragraph)),
      [],
    );
    assert.ok(
      matches('注意。我们在每个季度的最后一天关闭客户的账本。', '我们在每个季度的最后一天关闭客户的账本。请问山姆。'),
    );
  });

  it('leave out a short sentence, one that is mostly a link, and a part of a command', () => {
    const link = 'See [the docs](https://example.org/handbook/engineering/releases/checklist).';
    const command = 'kubectl get pods --all-namespaces --output wide --show-labels';
    for (const shared of ['Ask in the channel if you need help.', link])
      assert.ok(!matches(`Close the ledger. ${shared}`, `Open the door. ${shared}`), shared);
    assert.ok(!matches(`~~~\n${command} | grep ledger\n~~~`, `~~~\n${command} | less\n~~~`));
  });

  it('keep what a tag or a marker says, because it may be the secret', () => {
    const texts = [
      '<a href="/?key=falconmeadow">The dashboard of the ledger</a>',
      '!!! note "Say falcon meadow"\n    Then open the door.',
    ];
    for (const text of texts) assert.match(listErasedLines(`Title\n\n${text}`)[0] ?? '', /falconmeadow/);
    assert.equal(listComparableLines(texts[0] ?? '').length, 1);
  });

  it('are all found in the same text', async () => {
    const line = fc.oneof(
      fc.constantFrom('', '```', '# Some long heading here', '**Status**: Accepted'),
      fc.lorem(),
      fc.string(),
    );
    await fc.assert(
      fc.property(fc.array(line), (lines) => {
        const text = `Title\n\n${lines.join('\n')}`;
        return listErasedLines(text).every((erased) => listComparableLines(text).includes(erased));
      }),
    );
  });
});
