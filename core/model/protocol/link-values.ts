/**
 * Recognizes the parts of a link that look like a secret, but grant nothing. A link's own words, as in `/login` or
 * `/secrets`, make everything after them suspect, and percent signs make plain words look random.
 */

import { isReadableName } from './generated-names';

/** Only this much of a link is examined before a value, so that the scan stays linear. */
const MAX_LINK_LENGTH = 400;
const LINK_END = /[\s"'`<>|]|(?<!\\)[)\]]/;
/**
 * Matches the `&name` of the next parameter at the end of a value. The scanner doesn't split at `&`, which can be part
 * of a password.
 */
const NEXT_PARAMETER = /(?:[?&][a-z_]{1,30}|&#x26|&#38)$/i;
const PARAMETER_NAME = /[?&;#]([\w.-]{1,40})=$/;
const PERCENT_ESCAPE = /%(?:25)?([\da-f]{2})/gi;

interface LinkPart {
  /** The link's host and path, if they come before the value: `example.org/login`. */
  readonly address: string;
  /** The name of the parameter that the value belongs to, or an empty string. */
  readonly parameter: string;
  readonly value: string;
  readonly isImage: boolean;
}

/** Describes where a value is in a link. Returns undefined if it is neither in a link nor a parameter's value. */
function readLinkPart(text: string, offset: number, fullText: string): LinkPart | undefined {
  const precedingText = fullText.slice(Math.max(0, offset - MAX_LINK_LENGTH), offset);
  const parameter = PARAMETER_NAME.exec(precedingText)?.[1] ?? '';
  const hasNext = ['=', ';'].includes(fullText.charAt(offset + text.length));
  const value = hasNext ? text.replace(NEXT_PARAMETER, '') : text;
  if (text.startsWith('//') && precedingText.endsWith(':')) return { address: '', parameter, value, isImage: false };
  const start = precedingText.lastIndexOf('://');
  const link = precedingText.slice(start + '://'.length);
  if (start === -1 || LINK_END.test(link))
    return parameter === '' ? undefined : { address: '', parameter, value, isImage: false };
  const [address = ''] = link.split(/[?#]/, 1);
  const isImage = /(?:!\[[^[\]]*\]\(|<img [^<>]*src=["'])https?$/.test(precedingText.slice(0, start));
  return { address, parameter, value, isImage };
}

/** Parameters that are meant to be seen. The first five belong to a request for an OAuth sign-in. */
const PUBLIC_PARAMETER =
  /^(?:client_id|state|nonce|code_challenge|session_state|utm_\w+|_hsenc|[fg]b?clid|mkt_tok|hl|lang|language|locale)$/i;

const BADGE_HOST = String.raw`badges?\.[\w.-]+|(?:[\w-]+\.)?(?:codecov\.io|coveralls\.io|shields\.io|travis-ci\.com)`;

/** Parameters of well-known services that only identify a thing, or let the reader see one image. */
const SERVICE_PARAMETERS = [
  { address: new RegExp(String.raw`^(?:${BADGE_HOST})/.*\.(?:svg|png)$`, 'i'), parameter: /^(?:t|token)$/ },
  { address: /\/api\/project_badges\/\w+$/, parameter: /^token$/ },
  { address: /^(?:[\w-]+-files\.gitbook\.io|(?:files|gblobscdn)\.gitbook\.com)\//, parameter: /^token$/ },
  { address: /^start\.1password\.com\/open\/i$/, parameter: /^[aiv]$/ },
];

/** Matches the names of parameters whose value may be a secret even if it consists of plain words. */
const SECRET_PARAMETER = /^(?:p|pw|pin|otp|code|ticket)$|pass|pwd|secret|token|credential|auth|sig|key/i;
/** What an address or a search consists of. Other symbols suggest a password. */
const ADDRESS_CHARACTERS = /^[\w\s./:?&=#@,+~*"[\]{}()-]+$/;

const decode = (value: string): string =>
  value.replaceAll(PERCENT_ESCAPE, (_escape, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

function isReadablePart({ parameter, value }: LinkPart, hasSecret: (text: string) => boolean): boolean {
  if (SECRET_PARAMETER.test(parameter) || value.length > MAX_LINK_LENGTH) return false;
  const decoded = decode(value);
  if (decoded === value) return value.startsWith('//') && isReadableName(value);
  return ADDRESS_CHARACTERS.test(decoded) && isReadableName(decoded) && !hasSecret(decoded);
}

/**
 * Whether a value is a readable path or search, part of an image's address, or a parameter that is known to be public.
 * @param hasSecret scans a decoded value, which may be a link with a secret of its own
 */
export function isHarmlessLinkPart(
  text: string,
  offset: number,
  fullText: string,
  hasSecret: (text: string) => boolean,
): boolean {
  const part = readLinkPart(text, offset, fullText);
  if (part === undefined) return false;
  if (isReadablePart(part, hasSecret)) return true;
  const { address, parameter, value, isImage } = part;
  // Markdown escapes split an image's path into several values.
  if (parameter === '') return isImage && fullText.endsWith(address, offset) && address.includes('/');
  if (value.includes('&')) return false;
  return (
    PUBLIC_PARAMETER.test(parameter) ||
    SERVICE_PARAMETERS.some((service) => service.address.test(address) && service.parameter.test(parameter))
  );
}

const GOOGLE_DOCUMENT = String.raw`(?:docs|drive|sites|colab\.research)\.google\.com/`;
const DOCUMENT_ADDRESS = new RegExp(`^(?://)?${GOOGLE_DOCUMENT}`, 'i');
/** Matches a link up to a parameter that only identifies the document or a place in it. */
const DOCUMENT_PARAMETER = new RegExp(
  String.raw`(?<![\w.-])${GOOGLE_DOCUMENT}[^\s"'<>]*[?&;#](?:resourcekey|id|heading|slide|disco)=$`,
  'i',
);

export const isInGoogleDocumentLink = (text: string, offset: number, fullText: string): boolean =>
  fullText[offset - 1] === '='
    ? DOCUMENT_PARAMETER.test(fullText.slice(Math.max(0, offset - MAX_LINK_LENGTH), offset))
    : DOCUMENT_ADDRESS.test(text);
