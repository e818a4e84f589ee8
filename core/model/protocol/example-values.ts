/** Recognizes what documents show where a secret could be: placeholders, names of keys, IDs and images. */

import { isPronounceable, isTechnicalTerm } from './technical-name';

/** Matches values such as `$TOKEN`, `{{key}}`, `****`, `your-key`, `example` and `changeme`. */
const PLACEHOLDER =
  /^(?:[$%]\w*%?(?:@.*)?|(?:\/*\$[a-z_]+(?=\/|$))+|[$%]?[{[(].*|#\{.*|[*.x…•]+|(?:your|my|some)[_-].*|(?:.*[_.-])?(?:example|placeholder|changeme|redacted)(?:[_.-].*)?|.*example(?:key)?|pass(?:word|wd)?\d*|(?:change|replace)[_-]?(?:me|it|this)!?)$/i;

const SECRET_NOUN = 'pass(?:word|wd|phrase|code)?|pwd?|secret|token|key|credentials?';
const QUALIFIER = 'my|your|some|the|insert|enter|test|dummy|fake|sample|new|old|user|db|app|api|access|client|secret';
/** Such as `mypassword` and `YourTokenHere`. */
const DESCRIPTION = new RegExp(`^(?:(?:${QUALIFIER})[_-]?){0,4}(?:${SECRET_NOUN})(?:[_-]?(?:goes|here)){0,2}$`, 'i');
const SECRET_NAME_END = new RegExp(`_(?:${SECRET_NOUN})(?:_(?:v\\d{1,2}|name|file|hash))?$`, 'i');

const SHORT_TERM = /^(?:v\d{1,2}|s3|ec2|k8s|oauth2|auth0|b2[bc]|m2m|e2e|[hre]s256|jwt|kms|smtp|pwd?|id|csv|pdf|png)$/i;
const isWord = (word: string): boolean =>
  SHORT_TERM.test(word) ||
  isTechnicalTerm(word) ||
  (/^(?:[A-Za-z][a-z]{2,13}|[A-Z]{3,14})$/.test(word) && isPronounceable(word));
const splitWords = (name: string): string[] => name.split(/[-_./]+|(?<=[a-z])(?=[A-Z])/).filter((word) => word !== '');

/**
 * Whether a value is the name of a secret, such as `DB_PASSWORD`, `config.apiKey` or `k8s-s3-key`. Plain lowercase
 * words such as `acme_prod_pass` aren't, because they may be a password.
 */
function isSecretName(text: string): boolean {
  const words = splitWords(text);
  return /^[^a-z]+$|[.\d]/.test(text) && SECRET_NAME_END.test(words.join('_')) && words.every(isWord);
}

/** Whether people write this instead of a secret. */
export function isPlaceholder(text: string): boolean {
  // Markdown's emphasis marks a part to fill in.
  const name = text.replace(/\.$/, '').replace(/^([_*]{1,2})(.+)\1$/, '$2');
  return PLACEHOLDER.test(text) || DESCRIPTION.test(name) || isSecretName(name);
}

const isSampleWord = (word: string): boolean => word.length <= 4 || isWord(word);
const LOOPBACK_HOST = /^(?:(?:[\w-]+\.)?localhost|127\.0\.0\.1|\[::1\])(?![\w@-]|\.\w)/i;

/**
 * Whether a URL's password is one for trying things out. A tunnel also puts a real database on localhost, so only a
 * simple password counts there.
 * @param host the text after the `@`
 */
export function isSamplePassword(password: string, host: string): boolean {
  if (/^(?:test|dummy|fake|sample)$/.test(password)) return true;
  const [, words] = /^([a-z]{2,12}(?:[_-][a-z]{2,10})?)\d{0,3}$/.exec(password) ?? [];
  return words !== undefined && words.split(/[_-]/).every(isSampleWord) && LOOPBACK_HOST.test(host);
}

/** Whether a value names a secret in code, as `oldWrapBKey` does. */
export function isSecretVariable(text: string): boolean {
  const words = text.split(/(?=[A-Z])/);
  const letters = words.filter((word) => word.length === 1);
  return (
    SECRET_NAME_END.test(words.join('_')) &&
    letters.length <= 1 &&
    words.every((word) => word.length === 1 || isWord(word))
  );
}

const JQ_FORMAT = /^@(?:base(?:32|64)d?|json|text|html|uri|[ct]sv|sh)$/;

/** Whether a value is part of a filter that reads a secret, such as `.data.key|@base64d`. */
export function isJqFilter(text: string, precedingText: string): boolean {
  if (JQ_FORMAT.test(text)) return true;
  return /\b[jy]q |jsonpath=/.test(precedingText) && text.startsWith('.') && splitWords(text).every(isWord);
}

/** What a name may have besides words, such as a short hash. */
const MAX_SUFFIX_LENGTH = 16;

/** Whether a value reads as the key of a setting or a stored object, such as `quota.daily_limit__41d9b3f7`. */
export function isKeyName(text: string): boolean {
  const words = splitWords(text);
  const others = words.filter((word) => !isWord(word));
  return (
    words.length - others.length >= 2 &&
    others.join('').length <= MAX_SUFFIX_LENGTH &&
    others.every((word) => /^(?:[\da-f]+|[a-z]{1,3}|[a-z]+\d{1,4})$/i.test(word))
  );
}

/** Matches an ID that starts with the type of its object, as in many APIs: `cus_…`, `evt_…`. */
const TYPED_ID =
  /^(?:acct|call|ch|chatcmpl|cus|customer|doc|event|evt|file|inv|invoice|job|msg|ord|order|org|pi|pm|price|req|request|run|sub|task|tenant|trace|txn|user|usr)[_-][A-Za-z\d]{8,32}\.?$/;

export const isTypedId = (text: string): boolean => TYPED_ID.test(text);

/**
 * Matches an image in a `data:` URL, and captures the URL's start and the data. The data may span lines only if a
 * bracket or quote ends it, because the next line could be a secret.
 */
const IMAGE_DATA =
  /(data:image\/[\w.+-]{1,30}(?:;[\w=.-]{1,60}){0,3};base64,)((?:[A-Za-z\d+/]{48,120}\r?\n[ \t>]{0,24})+[A-Za-z\d+/=]{0,120}(?=[)"'])|(?:iVBOR|R0lGOD|\/9j\/|[A-Za-z\d+/%]{48})[A-Za-z\d+/%]*)/g;

/** Replaces the data of embedded images with as many spaces. A large image matches some secret's format by chance. */
export const blankImageData = (text: string): string =>
  text.replaceAll(IMAGE_DATA, (_match, start: string, data: string) => start + ' '.repeat(data.length));
