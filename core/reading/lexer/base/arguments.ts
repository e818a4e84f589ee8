/**
 * Reads the arguments of a documentation site's tag, such as `title="Step one" width=80`, for the dialects. It tells
 * those that only lay out a page from those that say something.
 */

/** An argument without a name, such as `warning` or `"Step one"`, has an empty key. */
export type Argument = readonly [key: string, value: string];

/** Matches `key="value"`, `key='value'`, `key={code}`, `key=word`, or such a value without a key. */
const ARGUMENT = /\s*(?:([\w:@-]{1,30})=)?(?:"([^"]*)"|'([^']*)'|\{([^{}]*)\}|([^\s"'{}]+))/gy;

/**
 * Reads `warning title="Step one"` as `[['', 'warning'], ['title', 'Step one']]`.
 * @returns undefined if the text has anything else, such as nested code
 */
export function parseArguments(text: string): Argument[] | undefined {
  const matches = [...text.trim().matchAll(ARGUMENT)];
  if (matches.map(([raw]) => raw).join('') !== text.trim()) return undefined;
  return matches.map(([, key = '', double, single, code, bare]) => [key, double ?? single ?? code ?? bare ?? '']);
}

const LAYOUT_KEY =
  /^(?:v?align|(?:col|row)?span|cell(?:padding|spacing)|(?:max|fig|full)?width|widths|height|scale|(?:frame)?border|id|name|open|start|scope|target|markdown|loading|decoding|(?:bg)?color|size|face|lang|dir|role|type|icon|variant|slot|(?:group|sync)(?:id|key)?|default(?:value)?|querystring|cols|columns|gutter|stagger|overflow|collapse|collapsible|expanded|appearance|line-?(?:nos|numbers)|header-rows|hidden|controls|autoplay|loop|muted|scrolling|allowfullscreen|referrerpolicy|aria-hidden|data-[a-z-]{1,20})$/i;
const WORD = /^[\w#%.:-]{0,60}$/;
const ANCHOR_IN_ANY_SCRIPT = /^[\p{L}\d_.-]{1,30}$/u;
const CLASS_NAMES = /^(?:[\w-]{0,60}|[\w-]{1,30} [\w-]{1,30})$/;
/** One CSS declaration that only changes the look, such as `text-align: center`. */
const STYLE_RULE =
  /^(?:(?:text|vertical)-align|(?:max-|min-)?(?:width|height)|(?:background-)?color|background|font-(?:size|weight|style)|white-space|display|float|(?:border|margin|padding)(?:-[a-z]{3,8})?) ?: ?[\w#%.$ -]{1,20}$/;
/** One name in an iframe's `allow` attribute. It may be empty, as after a final semicolon. */
const PERMISSION =
  /^(?:|accelerometer|ambient-light-sensor|autoplay|camera|clipboard-(?:read|write)|encrypted-media|fullscreen|geolocation|gyroscope|microphone|midi|payment|picture-in-picture|usb|vr|web-share)$/;
const SANDBOX_RULE = /^allow-(?:downloads|forms|modals|popups|presentation|same-origin|scripts)$/;
const MAX_STYLE_RULES = 5;

/** MDX writes a style as an object. Turns `{textAlign: 'center'}` into `text-align: center`. */
const convertStyleObject = (value: string): string =>
  value
    .replaceAll(/[{}'"]/g, '')
    .replaceAll(',', ';')
    .replaceAll(/[A-Z]/g, '-$&')
    .toLowerCase();

function isPlainStyle(value: string): boolean {
  const css = value.startsWith('{') ? convertStyleObject(value) : value;
  const rules = css
    .split(';')
    .map((rule) => rule.trim())
    .filter((rule) => rule !== '');
  return rules.length <= MAX_STYLE_RULES && rules.every((rule) => STYLE_RULE.test(rule));
}

/**
 * Whether an argument only affects the layout, as `width="80"` does, so that a page may hide it. Agents read the raw
 * text, so anything that could carry a message stays visible to people too.
 */
export function isLayout([key, value]: Argument): boolean {
  if (key === 'rel') return /^(?:no(?:opener|referrer|follow) ?){1,3}$/.test(value);
  if (key === 'media') return /^\(prefers-color-scheme: ?(?:dark|light)\)$/.test(value);
  if (key === 'allow') return value.split(/; ?/).every((name) => PERMISSION.test(name));
  if (key === 'sandbox') return value.split(' ').every((rule) => SANDBOX_RULE.test(rule));
  if (key === 'srcset') return /^[\w./:%-]{1,100}$/.test(value);
  if (/^(?:fig)?class(?:name)?$/i.test(key)) return CLASS_NAMES.test(value);
  if (/^(?:id|name)$/.test(key) && !WORD.test(value)) return ANCHOR_IN_ANY_SCRIPT.test(value);
  if (key === 'style') return isPlainStyle(value);
  return LAYOUT_KEY.test(key) && WORD.test(value);
}

/** With more arguments than this, all are shown, because many plain ones could spell a sentence together. */
export const MAX_HIDDEN_ARGUMENTS = 8;

/**
 * Reads a list such as `#id .wide target="_blank"`.
 * @returns undefined unless all of it is layout
 */
export function parseAttributeList(text: string): Argument[] | undefined {
  const list = parseArguments(text)?.map(([key, value]): Argument => {
    if (key !== '' || !/^[.#]./.test(value)) return [key, value];
    return [value.startsWith('#') ? 'id' : 'class', value.slice(1)];
  });
  const isPlain = list !== undefined && list.length > 0 && list.length <= MAX_HIDDEN_ARGUMENTS && list.every(isLayout);
  return isPlain ? list : undefined;
}

export const findValue = (list: readonly Argument[], key: RegExp): string | undefined =>
  list.find(([name]) => key.test(name))?.[1];
