/** Each open agent runs a server, which answers now and then: little memory is worth more than rare collections. */
import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--semi-space-growth-factor=1 --heap-growing-percent=10');
