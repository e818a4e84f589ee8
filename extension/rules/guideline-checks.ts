/** Suggests checks from the code that a guideline quotes. This module has no side effects. */
import { findCodeSpans } from '../../core/markdown/code-spans';
import type { CheckDefinition } from '../../core/rules/check-base';
import { OPERATOR_END, OPERATOR_START } from '../../core/rules/operator-pattern';
import { suggestPattern } from './suggestions';

const MAX_QUOTES = 8;
const MAX_QUOTE_LENGTH = 80;
const MAX_GUIDELINE_LENGTH = 2_000;

export interface SuggestedCheck {
  /** The code to forbid, as the guideline writes it. */
  readonly code: string;
  /** The code that the fix inserts, if the guideline names one replacement. */
  readonly replacement: string | undefined;
  /** Whether the guideline's wording is against this code. Otherwise, the guideline only mentions the code. */
  readonly isDiscouraged: boolean;
  readonly check: CheckDefinition;
}

type Stance = 'against' | 'for' | 'neutral';

interface Quote {
  readonly code: string;
  readonly stance: Stance;
}

/** Matches words that are clearly code, for guidelines without backticks: `a.b`, `f()`, `SNAKE_CASE`, `camelCase`. */
const BARE_CODE =
  /(?<![\w./:@-])(?:[A-Za-z_]\w+(?:\.[A-Za-z_]\w+)+(?:\(\))?|\w+\(\)|[A-Z][A-Z\d_]{4,}|[a-z]{2,}[A-Z]\w+)(?![\w/])/g;
const EMPHASIS_WORD = /^(?:NEVER|ALWAYS|AVOID|IMPORTANT|CRITICAL|SHOULD|REQUIRED|WARNING|FORBIDDEN)$/;

const STANCE_CUES =
  /(?<end>[.!?](?=\s|$))|(?<pause>[,;(—–]|\s-+\s|\bbut\b)|(?<against>\b(?:never|don['’]?t|not|no|avoid\w*|instead of|rather than|over|ban|forbid|stop)\b|❌)|(?<remove>\bremove\b)|(?<handle>\b(?:forget|skip|omit|drop|bypass|edit|modify|change)\b)|(?<run>\brun\b)|(?<replace>\breplace\b)|(?<with>\bwith\b|→|->)|(?<for>\b(?:use|prefer|always|call|write)\b|✅)|(?<except>\b(?:in|inside|under|outside|except|unless|without|when|because|from)\b)/gi;
const TRAILING_BAN = /^\s*(?:is|are)\s+(?:\w+ly\s+)?(?:forbidden|banned|prohibited|deprecated|not allowed)/i;

function findQuoteSpans(text: string): readonly { readonly start: number; readonly end: number }[] {
  const spans = findCodeSpans(text);
  if (spans.length > 0) return spans;
  return [...text.matchAll(BARE_CODE)]
    .filter(([word]) => !EMPHASIS_WORD.test(word))
    .map(({ index, 0: word }) => ({ start: index, end: index + word.length }));
}

/** Reads the English around each quote. A wrong guess only changes the order in which the checks are offered. */
function listQuotes(text: string): Quote[] {
  let stance: Stance = 'neutral';
  // "Never use" is against its object, but "never X, use" is for it.
  let isNegatedClause = false;
  let isReplacing = false;
  let position = 0;
  return findQuoteSpans(text).map(({ start, end }) => {
    for (const { groups = {} } of text.slice(position, start).matchAll(STANCE_CUES)) {
      const cue = Object.keys(groups).find((name) => groups[name] !== undefined);
      if (cue === 'end') [stance, isNegatedClause, isReplacing] = ['neutral', false, false];
      else if (cue === 'pause') isNegatedClause = false;
      // "Never remove X" and "don't forget X" aren't against X.
      else if (cue === 'handle' || (cue === 'remove' && isNegatedClause)) stance = 'neutral';
      else if (cue === 'run') stance = isNegatedClause ? stance : 'neutral';
      else if (cue === 'against' || cue === 'remove') [stance, isNegatedClause] = ['against', true];
      else if (cue === 'replace') [stance, isReplacing] = ['against', true];
      else if (cue === 'except') stance = 'neutral';
      else if (cue === 'with' ? isReplacing : !isNegatedClause) stance = 'for';
    }
    position = end;
    const code = text
      .slice(start, end)
      .replaceAll(/^`+|(?<!`)`+$/g, '')
      .trim();
    return { code, stance: TRAILING_BAN.test(text.slice(end)) ? 'against' : stance };
  });
}

const EMPTY_CALL = /\((?:\.\.\.|…)?\)$/;
const OPERATOR = /^[-=!<>&|+*?]+$/;
const IDENTIFIER = /^[.@]?[\w$]+(?:(?:\.|::|-)[\w$]+)*!?$/;
/** Matches text that belongs in a comment, where a check would otherwise not look. */
const COMMENT_DIRECTIVE =
  /^(?:\/\/|\/\*|#|-- )|ts-(?:ignore|nocheck|expect)|lint|noqa|type:\s*ignore|TODO|FIXME|XXX|HACK/;
/** Matches keywords that are also English words, and so are common in strings. */
const KEYWORD = /^(?:any|as|class|delete|enum|float|let|new|null|print|unknown|unsafe|var|with)$/;

const withoutCall = (code: string): string => code.replace(EMPTY_CALL, '');

/** Returns a pattern that finds the code as a whole. `print()` finds any call, and `==` doesn't find `===`. */
function toPattern(code: string): string {
  if (OPERATOR.test(code)) return OPERATOR_START + suggestPattern(code) + OPERATOR_END;
  return suggestPattern(code.replace(EMPTY_CALL, '('));
}

/** @returns undefined unless one piece of code can simply stand in for the other */
function toFix(code: string, replacement: string): string | undefined {
  if (OPERATOR.test(code)) return OPERATOR.test(replacement) ? `\${1}${replacement}\${2}` : undefined;
  const [oldName, newName] = [withoutCall(code), withoutCall(replacement)];
  if (!IDENTIFIER.test(oldName) || !IDENTIFIER.test(newName) || oldName.startsWith('.') !== newName.startsWith('.'))
    return undefined;
  return newName.replaceAll('$', '$$$$') + (oldName === code ? '' : '(');
}

/** Builds a check that forbids a piece of code. @param preferred the code that the guideline asks for instead */
export function createCodeCheck(code: string, preferred: readonly string[] = [], fix?: string): CheckDefinition {
  const pattern = toPattern(code);
  const skipsStrings = KEYWORD.test(code) || /^\.|\w\.\w|\(/.test(code);
  const skip = [
    'generated',
    ...(COMMENT_DIRECTIVE.test(code) ? [] : ['comments', ...(skipsStrings ? ['strings'] : [])]),
  ];
  // In "use `api.fetch`, never `fetch`", the pattern also matches the preferred code.
  const unless = preferred
    .filter((preferredCode) => new RegExp(pattern).test(`${withoutCall(preferredCode)}(`))
    .map(toPattern);
  const value = { pattern, ...(unless.length > 0 && { unless }), skip, ...(fix !== undefined && { fix }) };
  return { kind: 'forbid', value };
}

const isSearchable = ({ code }: Quote): boolean =>
  code !== '' && code.length <= MAX_QUOTE_LENGTH && !/\n|\/$|\*\*\/|\*\.\w/.test(code) && withoutCall(code) !== '';

/** Lists a check for each piece of code in a guideline, starting with the code that the guideline is against. */
export function suggestChecks(guideline: string): SuggestedCheck[] {
  const quotes = listQuotes(guideline.slice(0, MAX_GUIDELINE_LENGTH)).filter(isSearchable);
  const listCodeWithStance = (stance: Stance): string[] => [
    ...new Set(quotes.filter((quote) => quote.stance === stance).map(({ code }) => code)),
  ];
  const discouraged = listCodeWithStance('against');
  const preferred = listCodeWithStance('for').filter((code) => !discouraged.includes(code));
  const [replacement] = preferred.length === 1 ? preferred : [];
  return [...new Set([...discouraged, ...listCodeWithStance('neutral'), ...preferred])]
    .slice(0, MAX_QUOTES)
    .flatMap((code) => {
      const isDiscouraged = discouraged.includes(code);
      const alternatives = isDiscouraged ? preferred : [];
      const checkWithoutFix = {
        code,
        replacement: undefined,
        isDiscouraged,
        check: createCodeCheck(code, alternatives),
      };
      const fix = isDiscouraged && replacement !== undefined ? toFix(code, replacement) : undefined;
      return fix === undefined
        ? [checkWithoutFix]
        : [{ ...checkWithoutFix, replacement, check: createCodeCheck(code, alternatives, fix) }, checkWithoutFix];
    });
}
