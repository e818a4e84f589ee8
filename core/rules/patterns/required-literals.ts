/**
 * Finds text that every match of a pattern must contain. JavaScript's own engine finds plain text about ten times as
 * fast as re2js runs, so re2js then sees only the few lines that have it.
 */

/** Shorter text occurs in too many lines to save time. */
const MIN_LITERAL_LENGTH = 3;
/** These limits bound the work for each character of the searched text. */
const MAX_LITERAL_LENGTH = 16;
const MAX_LITERALS = 16;

/** The escapes that continue in the following tokens, such as `\x41`, and quoted text. */
const UNSUPPORTED_TOKEN = /^\\(?:[\dxpP]$|Q)/;
/** Matches a token for one fixed character, such as `a` or `\.`. */
const LITERAL = /^(?:[^.^$[\\\n]|\\[^\dA-Za-z])$/;
const QUANTIFIER = /^(?:[*+?]|\{\d.*)$/;
const OPTIONAL_QUANTIFIER = /^(?:[*?]|\{0)/;

/** Every match contains at least one of these texts. An empty list means that nothing is known. */
type Literals = readonly string[];

interface PatternItem {
  /** The character that the item matches, if it is a plain one. */
  readonly character?: string;
  readonly literals: Literals;
  readonly isRepeated?: boolean;
}

const getShortestLength = (literals: Literals): number =>
  literals.length === 0 ? 0 : Math.min(...literals.map(({ length }) => length));

/**
 * Picks the most selective text in a sequence: a run of plain characters, or the literals of a group. For `a.+bcd`,
 * that is `bcd`.
 */
function selectLongestLiterals(items: readonly PatternItem[]): Literals {
  const candidates: Literals[] = [];
  let literalRun = '';
  for (const { character, literals, isRepeated } of items) {
    literalRun += character ?? '';
    candidates.push(literals, [literalRun]);
    if (character === undefined || isRepeated === true) literalRun = '';
  }
  return candidates.reduce(
    (bestLiterals, candidate) =>
      getShortestLength(candidate) > getShortestLength(bestLiterals) ? candidate : bestLiterals,
    [],
  );
}

/** Removes what follows an opening parenthesis, as in `(?:` or `(?P<name>`. Returns false for flags such as `(?i)`. */
function consumeGroupPrefix(tokens: string[]): boolean {
  if (tokens[0] !== '?') return true;
  const end = tokens.findIndex((token) => ':>)'.includes(token));
  return tokens.splice(0, end + 1).at(-1) !== ')';
}

/** Consumes the tokens up to the end of the current group, and returns the literals of all its `|` branches. */
function readAlternatives(tokens: string[]): Literals {
  const branches: Literals[] = [];
  let items: PatternItem[] = [];
  for (let token = tokens.shift(); token !== undefined && token !== ')'; token = tokens.shift()) {
    if (token === '|') {
      branches.push(selectLongestLiterals(items));
      items = [];
    } else if (token === '(') {
      if (consumeGroupPrefix(tokens)) items.push({ literals: readAlternatives(tokens) });
    } else if (QUANTIFIER.test(token)) {
      const item = items.pop();
      items.push(
        item === undefined || OPTIONAL_QUANTIFIER.test(token) ? { literals: [] } : { ...item, isRepeated: true },
      );
    } else {
      const isPlainCharacter = LITERAL.test(token) && /^[ -~]+$/.test(token);
      items.push({ literals: [], ...(isPlainCharacter && { character: token.slice(-1) }) });
    }
  }

  branches.push(selectLongestLiterals(items));
  return branches.some((branch) => getShortestLength(branch) === 0) ? [] : branches.flat();
}

/**
 * Returns an expression that finds something in every line that the pattern matches, or undefined if there is none
 * worth using. It consists only of short literals, so it takes linear time.
 * @param tokens the tokens of a valid pattern
 */
export function compileRequiredLiterals(tokens: readonly string[]): RegExp | undefined {
  if (tokens.some((token) => UNSUPPORTED_TOKEN.test(token))) return undefined;
  const literals = [...new Set(readAlternatives([...tokens]).map((literal) => literal.slice(0, MAX_LITERAL_LENGTH)))];
  if (getShortestLength(literals) < MIN_LITERAL_LENGTH || literals.length > MAX_LITERALS) return undefined;
  const source = literals.map((literal) => literal.replaceAll(/\W/g, '\\$&')).join('|');
  if (!/\(\?[msU]*i/.test(tokens.join(''))) return new RegExp(source, 'g');
  // In RE2, the Kelvin sign and the long s are other cases of two ASCII letters.
  return new RegExp(source.replaceAll(/k/gi, '[k\u212A]').replaceAll(/s/gi, '[s\u017F]'), 'gi');
}
