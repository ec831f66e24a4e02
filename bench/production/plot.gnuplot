# SPDX-License-Identifier: BSL-1.0
#
# Draws the table of latencies in the file `data`; see run.
set terminal svg size 760,380 font 'sans-serif,14' background 'white'
set title 'Time until a write is on two disks'
set xlabel 'confirmed writes a second'
set ylabel 'milliseconds'
set logscale xy
set xrange [85:12000]
set yrange [0.3:100]
set xtics (100, 200, 500, '1,000' 1000, '2,000' 2000, '5,000' 5000, '10,000' 10000) nomirror
set ytics (0.5, 1, 2, 5, 10, 20, 50) nomirror
set border 3
set grid linetype 1 linecolor '#e3e6ea'
set key top left Left reverse maxrows 2
plot data using 1:2 title 'hearsay, median' with linespoints linecolor '#0969da' linewidth 2.5 pointtype 7 pointsize 0.6, \
     data using 1:3 title 'hearsay, p99' with lines linecolor '#0969da' dashtype 2, \
     data using 1:4 title 'Redis, median' with linespoints linecolor '#cf222e' linewidth 2.5 pointtype 5 pointsize 0.6, \
     data using 1:5 title 'Redis, p99' with lines linecolor '#cf222e' dashtype 2
