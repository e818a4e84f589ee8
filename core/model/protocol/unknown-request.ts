/** Recognizes that a hub is too old for a request. Hubs have no error code for that, so the message has to do. */

export const UNKNOWN_REQUEST = 'unknown message kind';

export const isUnknownRequest = ({ message }: Error): boolean => message.includes(UNKNOWN_REQUEST);
