import assert from 'node:assert/strict';
import { escapeLine, escapeInvisible } from '../../../../../core/model/entry/untrusted-text';

/** Text with invisible characters that can't be removed without changing how the text reads. */
const WHOLE: Readonly<Record<string, readonly string[]>> = {
  'emoji sequences': ['👨‍👩‍👧‍👦', '👩🏽‍💻', '🕵️‍♂️', '❤️‍🔥', '☎️ ☎︎', '1️⃣ #️⃣', '🧑🏿‍🤝‍🧑🏻', '©️'],
  flags: ['🇮🇷🇮🇳', '🏳️‍🌈', '🏴‍☠️', '🏳️‍⚧️', '🏴󠁧󠁢󠁥󠁮󠁧󠁿', '🏴󠁧󠁢󠁳󠁣󠁴󠁿', '🏴󠁧󠁢󠁷󠁬󠁳󠁿'],
  Persian: ['می‌خواهم کتاب‌ها را بخوانم', 'API‌های جدید', '`map`‌ها', 'سال ۱۴۰۳ ه‍.ش.'],
  'Hindi and its neighbours': ['क्‍ष र्‌य', 'শ্‌যামল র‍্যাব', 'ශ්‍රී ලංකා', 'ക്‍'],
};

/** Characters that hide text, reorder it or control a terminal. */
const HIDDEN = {
  controls: '\u0000\b\r\u001b\u007f\u0085\u009b',
  directions: '\u200e\u200f\u061c\u202a\u202e\u202c\u2066\u2069',
  'zero width': '\u200b\u200c\u200d\u2060\ufeff\u00ad\u034f',
  separators: '\u2028\u2029',
  blanks: '\u2800\u3164\u115f\u1160\uffa0\u17b4',
  'selectors without an emoji': '\ufe0f\ufe0e\ufe00\u{e0100}\u180b',
  tags: '\u{e0001}\u{e0041}\u{e007f}',
};

const codes = (text: string): string =>
  Array.from(text, (char) => `\\u{${char.codePointAt(0)?.toString(16) ?? ''}}`).join('');

describe('visible text', () => {
  it('is the same with and without the fast path for plain text', () => {
    for (let code = 0; code < 0x3000; code++) {
      const text = `a${String.fromCharCode(code)}b`;
      assert.equal(`${escapeInvisible(text)} 語`, escapeInvisible(`${text} 語`));
    }
  });

  for (const [what, texts] of Object.entries(WHOLE)) {
    it(`leaves ${what} unchanged`, () => {
      for (const text of texts) {
        assert.equal(escapeInvisible(text), text);
        assert.equal(escapeLine(`a ${text}${text} b`), `a ${text}${text} b`);
      }
    });
  }

  for (const [what, text] of Object.entries(HIDDEN)) {
    it(`escapes ${what}`, () => {
      assert.equal(escapeInvisible(`a${text}b`), `a${codes(text)}b`);
      assert.equal(escapeLine(text), codes(text));
    });
  }

  it('escapes invisible characters that an emoji or a letter does not need', () => {
    for (const [before, needless, after] of [
      ['👩', '\u200d\u200d', '👩'],
      ['👩', '\u200d', ' '],
      ['👍\ufe0f', '\ufe0f\ufe0e', ''],
      ['🏴', '\u{e0068}\u{e0069}\u{e007f}', ''],
      ['می\u200c', '\u200d\u200c', 'خواهم'],
      ['1', '\ufe0f', '2'],
    ] as const) {
      assert.equal(escapeInvisible(before + needless + after), before + codes(needless) + after);
    }
  });

  it('preserves newlines and tabs, except in single-line mode', () => {
    assert.equal(escapeInvisible('a\n\tb'), 'a\n\tb');
    assert.equal(escapeLine('a\n\tb'), 'a\\u{a}\\u{9}b');
  });
});
