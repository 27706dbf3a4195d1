import type { Module } from '../module.ts';
import { MyDataRoute } from './my-data-route.ts';

export const myData: Module = { open: (host) => new MyDataRoute(host) };
